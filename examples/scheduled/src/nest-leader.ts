// A NestJS service that works while it is the leader, and hands over as soon as the application shuts down.
import { setTimeout as sleep } from "node:timers/promises";
import { leader } from "@dlock/core/recipes";
import { DlockModule, Locks } from "@dlock/nestjs";
import { Inject, Injectable, Module, type OnApplicationBootstrap } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";

@Injectable()
class Mailer implements OnApplicationBootstrap {
  @Inject(Locks) private readonly locks!: Locks; // Nest sets it before the first hook.

  onApplicationBootstrap(): void {
    // Nest would never finish starting if this hook returned the promise.
    void leader(this.locks, "mailer", async (term) => {
      console.log("This instance is the leader");
      while (!term.signal.aborted) await sleep(100); // Send the next mail here.
    });
  }
}

@Module({ imports: [DlockModule.forRoot()], providers: [Mailer] })
class Application {}

void NestFactory.createApplicationContext(Application, { logger: ["error"] }).then((app) => {
  app.enableShutdownHooks();
  console.log("NestJS is ready");
});
