/** Shows that slow work goes on. Plain Node: used before any package is there. */
import { writeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { isMainThread, Worker, workerData } from 'node:worker_threads';

const STDERR = 2;

/**
 * Prints `text`, and then the seconds: on a terminal in the same line, elsewhere in a new line every ten seconds. A thread counts,
 * because the work may block this one. Returns the function that stops it.
 */
export function showProgress(text) {
  writeSync(STDERR, `${text} …${isatty(STDERR) ? '' : '\n'}`);
  const counter = new Worker(new URL(import.meta.url), {
    execArgv: [],
    workerData: { progress: text, start: Date.now() },
  });
  counter.unref();
  return () => {
    void counter.terminate();
    if (isatty(STDERR)) writeSync(STDERR, '\n');
  };
}

if (!isMainThread && workerData?.progress !== undefined) {
  const { progress, start } = workerData;
  setInterval(
    () => {
      const line = `${progress} … ${Math.round((Date.now() - start) / 1000)} s`;
      writeSync(STDERR, isatty(STDERR) ? `\r${line}` : `${line}\n`);
    },
    isatty(STDERR) ? 1_000 : 10_000,
  );
}
