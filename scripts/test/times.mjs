/** How long the things of a run took. A time is {name, wall, cpu} in seconds; `cpu` is absent where it is unknown. */
import fs from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shared/root.mjs';

const FILE = 'test-results/times.json';

const seconds = (value) => (value === undefined ? 'n/a' : `${value.toFixed(1)} s`).padStart(10);
const slowestFirst = (times) => times.toSorted((a, b) => b.wall - a.wall);

/** The lines of a table, slowest first. Times under a second share one line. */
export function describeTimes(title, times) {
  if (times.length === 0) return [];
  const rows = slowestFirst(times).filter(({ wall }) => wall >= 1);
  const short = times.filter(({ wall }) => wall < 1);
  const sum = (key) =>
    short.some((time) => time[key] === undefined) ? undefined : short.reduce((total, time) => total + time[key], 0);
  if (short.length > 0) rows.push({ name: `${short.length} under a second`, wall: sum('wall'), cpu: sum('cpu') });
  return [
    '',
    `      Wall Processor  ${title}`,
    ...rows.map(({ name, wall, cpu }) => `${seconds(wall)}${seconds(cpu)}  ${name}`),
  ];
}

/** Saves the times of the files and of the steps that ran them, and prints their tables unless `isQuiet`. */
export function reportTimes(files, steps, isQuiet) {
  if (steps.length === 0) return;
  const total = process.uptime();
  fs.mkdirSync(path.dirname(path.join(ROOT, FILE)), { recursive: true });
  const all = { total, steps: slowestFirst(steps), files: slowestFirst(files) };
  fs.writeFileSync(path.join(ROOT, FILE), `${JSON.stringify(all, undefined, 2)}\n`);
  const lines = isQuiet ? [] : [...describeTimes('File or check', files), ...describeTimes('Step', steps)];
  console.log(`${lines.join('\n')}\nThe run took ${(total / 60).toFixed(1)} minutes. All times are in ${FILE}.`);
}
