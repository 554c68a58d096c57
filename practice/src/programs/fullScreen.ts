import { setTimeout as sleep } from 'node:timers/promises';
import type { ProgramContext } from './program';
import { follow } from './shell/followingSignal';
import { reportIfUnexpected } from '../unexpected';

interface Show {
  readonly count: number;
  readonly delay: number;
  /** The key that ends it; empty for none but Ctrl-C. */
  readonly endsOn: string;
  paint(rows: number, columns: number): string | Promise<string>;
}

/** In real milliseconds. At 60 times the speed, `top` would paint 20 screens a second. */
const MIN_PAUSE_MS = 1_000;

/** Waits for the next screen. However fast time runs, a person gets one a second, unless a shorter delay was asked for. */
export async function waitForNextScreen(
  { timeline }: ProgramContext,
  delay: number,
  signal: AbortSignal,
): Promise<void> {
  const pause = Math.min(Math.max(100, delay || 0), MIN_PAUSE_MS);
  await Promise.all([timeline.sleep(delay, signal), sleep(pause, undefined, { signal })]);
}

/** Paints a screen again and again until a key or Ctrl-C ends it. */
export async function fullScreen(context: ProgramContext, show: Show): Promise<void> {
  const terminal = context.session?.terminal ?? { rows: 24, columns: 80, name: 'dumb' };
  const stop = follow([context.signal]);
  terminal.isRaw = true;
  context.stdout('\x1b[?25l\x1b[H\x1b[2J');
  // The end of the command also ends its input and everything that reads it.
  void endOnKey(context, show.endsOn).finally(() => stop.abort());
  try {
    for (let turn = 0; turn < show.count && !stop.signal.aborted; turn += 1) {
      const screen = await show.paint(terminal.rows, terminal.columns);
      const lines = screen.split('\n').slice(0, terminal.rows - 1);
      context.stdout(`\x1b[H${lines.map((line) => `${line.slice(0, terminal.columns)}\x1b[K`).join('\n')}\x1b[J`);
      await waitForNextScreen(context, show.delay, stop.signal).catch(reportIfUnexpected);
    }
  } finally {
    stop.release();
    terminal.isRaw = false;
    context.stdout(`\x1b[${terminal.rows};1H\x1b[?25h\n`);
  }
}

async function endOnKey({ session }: ProgramContext, key: string): Promise<void> {
  try {
    let keys = await session?.readSome();
    while (keys !== undefined && (key === '' || !Buffer.from(keys).includes(key))) {
      keys = await session?.readSome();
    }
  } catch (error) {
    reportIfUnexpected(error);
    // Interrupted: that ends it too.
  }
}
