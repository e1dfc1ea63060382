// A NestJS service that works while it is the leader, and hands over as soon as the application shuts down.
import { setTimeout as sleep } from "node:timers/promises";
import { leader } from "@dlock/core/recipes";
import { DlockModule, Locks } from "@dlock/nestjs";
import { Inject, Injectable, Module, type OnApplicationBootstrap, type OnModuleDestroy } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";

@Injectable()
class Mailer implements OnApplicationBootstrap, OnModuleDestroy {
  @Inject(Locks) private readonly locks!: Locks; // Nest sets it before the first hook.
  readonly #stop = new AbortController();
  #loop: Promise<void> | undefined;

  onApplicationBootstrap(): void {
    // Nest would never finish starting if this hook returned the loop's promise.
    this.#loop = this.#lead(this.#stop.signal);
  }

  async onModuleDestroy(): Promise<void> {
    this.#stop.abort();
    await this.#loop;
  }

  async #lead(stop: AbortSignal): Promise<void> {
    for await (const term of leader(this.locks, "mailer").terms({ signal: stop })) {
      console.log("This instance is the leader");
      try {
        while (!stop.aborted && !term.signal.aborted) await sleep(100); // Send the next mail here.
      } catch (error) {
        // The term ends, and this instance becomes a candidate again.
        console.error(error);
        await sleep(1_000);
      }
    }
  }
}

@Module({ imports: [DlockModule.forRoot()], providers: [Mailer] })
class Application {}

void NestFactory.createApplicationContext(Application, { logger: ["error"] }).then((app) => {
  app.enableShutdownHooks();
  console.log("NestJS is ready");
});
