import { DlockModule, Once } from "@dlock/nestjs";
import { Injectable, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { Cron, ScheduleModule } from "@nestjs/schedule";
import { sendReport } from "./report.ts";

@Injectable()
class Reports {
  @Cron("*/2 * * * * *")
  @Once("report")
  async send(): Promise<void> {
    await sendReport();
  }
}

@Module({ imports: [DlockModule.forRoot(), ScheduleModule.forRoot()], providers: [Reports] })
class Application {}

void NestFactory.createApplicationContext(Application, { logger: ["error"] }).then((app) => {
  app.enableShutdownHooks();
  console.log("NestJS is ready");
});
