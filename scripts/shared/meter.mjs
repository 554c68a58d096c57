/**
 * Measures processor time with Linux's control groups. Unlike the times that a parent gets, they include detached and killed
 * processes. On other systems, and for a user who may not make a group, the time is unknown.
 */
import fs from 'node:fs';
import path from 'node:path';

const ROOT = '/sys/fs/cgroup';
const PREFIX = 'deis-time-';
const DAY_MS = 24 * 3_600_000;

function attempt(work) {
  try {
    return work();
  } catch {
    return undefined;
  }
}

const read = (...names) => fs.readFileSync(path.join(...names), 'utf8');

/** The processor seconds of a group and the groups below it, with cgroup v1 or v2. Undefined if its hierarchy does not count them. */
export const secondsOf = (group) =>
  attempt(() => Number(read(group, 'cpuacct.usage')) / 1e9) ??
  attempt(() => Number(/^usage_usec (\d+)/m.exec(read(group, 'cpu.stat'))[1]) / 1e6);

/** The start of a command line that runs a program in the group. The program keeps the process id. */
export const inGroup = (group) => ['/bin/sh', '-c', 'echo 0 2> /dev/null > "$0/cgroup.procs"; exec "$@"', group];

function makeGroup() {
  const own = read('/proc/self/cgroup');
  const v1 = /^\d+:[^:]*\bcpuacct\b[^:]*:(.*)/m.exec(own);
  const parent = v1 === null ? path.join(ROOT, /^0::(.*)/m.exec(own)[1]) : path.join(ROOT, 'cpuacct', v1[1]);
  if (secondsOf(parent) === undefined) return undefined;
  // A run that is killed leaves its groups behind.
  for (const name of fs.readdirSync(parent).filter((each) => each.startsWith(PREFIX))) {
    const group = path.join(parent, name);
    attempt(() => Date.now() - fs.statSync(group).mtimeMs > DAY_MS && removeGroup(group));
  }
  return fs.mkdtempSync(path.join(parent, PREFIX));
}

/** Only an empty group can be removed, so processes that still run move to its parent. */
function removeGroup(group) {
  for (const entry of fs.readdirSync(group, { withFileTypes: true }))
    if (entry.isDirectory()) removeGroup(path.join(group, entry.name));
  for (const pid of read(group, 'cgroup.procs').match(/[1-9]\d*/g) ?? [])
    attempt(() => fs.writeFileSync(path.join(group, '..', 'cgroup.procs'), pid));
  fs.rmdirSync(group);
}

/** Calls `work` with the start of a command line. Resolves with its `value`, and the `wall` and `cpu` seconds of that command. */
export async function measure(work) {
  const group = attempt(makeGroup);
  const started = performance.now();
  const remove = () => group !== undefined && attempt(() => removeGroup(group));
  process.once('exit', remove);
  try {
    const value = await work(group === undefined ? [] : inGroup(group));
    // A program always uses some time, so zero means that it could not join the group.
    const cpu = (group !== undefined && secondsOf(group)) || undefined;
    return { value, wall: (performance.now() - started) / 1000, cpu };
  } finally {
    process.off('exit', remove);
    remove();
  }
}
