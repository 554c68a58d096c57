/** Runs a step of the plan (plan.mjs) as a process of part.mjs, so that no step can end the others. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { measure } from '../shared/meter.mjs';
import { addUp, describeCounts, FAILED, withoutPasses } from './results.mjs';

const PART = fileURLToPath(new URL('part.mjs', import.meta.url));
const running = new Set();

/** A step that takes longer hangs. The virtual machines of `kernel` are emulated. */
const maxMinutesOf = ({ part }) => (part === 'kernel' ? 240 : 90);

/** A part ends its own children when it gets the signal. */
function end(child, signal = 'SIGTERM') {
  child.kill(signal);
  setTimeout(() => child.kill('SIGKILL'), 10_000).unref();
}

export const endSteps = (signal) => running.forEach((child) => end(child, signal));

/**
 * Resolves with {results, time}. A step that ends without results has failed. Without `isLive` its output comes when it has ended,
 * and with `isQuiet` only if it has failed.
 */
export async function runStep(step, { isLive, isQuiet }) {
  const { name } = step;
  const { value, wall, cpu } = await measure((within) => runProcess(within, step, isLive && !isQuiet));
  const counts = addUp(value.results);
  if (value.output !== '' && (!isQuiet || counts.failed > 0))
    console.log(`\n== ${name}\n${isQuiet ? withoutPasses(value.output) : value.output}`);
  console.log(`== ${name}: ${value.results.length === 0 ? 'done' : describeCounts(counts)} in ${wall.toFixed(1)} s`);
  return {
    results: value.results.map((result) => ({ ...result, step: name })),
    time: { name, wall, cpu: cpu && cpu + value.machineSeconds },
  };
}

async function runProcess(within, step, isLive) {
  const { name, part, needs, options } = step;
  if (isLive) console.log(`\n== ${name}`);
  const [program, ...args] = [...within, process.execPath, PART, part, JSON.stringify({ ...options, needs })];
  const child = spawn(program, args, {
    stdio: ['ignore', ...(isLive ? ['inherit', 'inherit'] : ['pipe', 'pipe']), 'ipc'],
  });
  running.add(child);
  const output = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => output.push(chunk));
  let reported;
  child.on('message', (message) => (reported = message));
  const limit = setTimeout(
    () => {
      console.error(`${name} takes longer than ${maxMinutesOf(step)} minutes and is ended.`);
      end(child);
    },
    maxMinutesOf(step) * 60_000,
  );
  const closed = once(child, 'close');
  const [code, signal] = await once(child, 'exit');
  clearTimeout(limit);
  // A process that a test left behind may hold the pipes open.
  await Promise.race([closed, sleep(2000, undefined, { ref: false })]);
  for (const stream of [child.stdout, child.stderr]) stream?.destroy();
  running.delete(child);
  if (reported === undefined) console.log(`${name} ended with ${signal ?? `exit code ${code}`} before its tests did.`);
  return { results: [FAILED], machineSeconds: 0, ...reported, output: Buffer.concat(output).toString() };
}
