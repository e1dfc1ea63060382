import { Presets, SingleBar } from "cli-progress";

/** Shows how many buyers have been served, as a progress bar on a terminal and as plain lines otherwise. */
export interface Progress {
  step(): void;
  [Symbol.dispose](): void;
}

/** Starts showing the progress of a sale with `total` buyers. */
export function progress(total: number): Progress {
  const live = process.stdout.isTTY && !process.env["CI"];
  return live ? bar(total) : lines(total);
}

function bar(total: number): Progress {
  const display = new SingleBar(
    {
      format: "  {bar} {value}/{total} buyers",
      stream: process.stdout,
      barsize: 40,
      hideCursor: true,
      gracefulExit: false,
    },
    Presets.shades_classic,
  );
  display.start(total, 0);
  return { step: () => display.increment(), [Symbol.dispose]: () => display.stop() };
}

function lines(total: number): Progress {
  let done = 0;
  return {
    step() {
      done += 1;
      if (done % Math.ceil(total / 3) === 0 || done === total) console.log(`  ${done}/${total} buyers`);
    },
    [Symbol.dispose]() {},
  };
}
