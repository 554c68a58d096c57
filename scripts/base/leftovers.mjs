/**
 * What outlives a run that was killed: its control groups, and a folder with the disks of its nodes. Processes, mounts and networks
 * end with the run (see contained.mjs). All names are `deis-base-<process id of the run>`, so that nothing else is touched.
 */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { secondsOf } from '../shared/meter.mjs';

const PREFIX = 'deis-base-';
const ROOT = '/sys/fs/cgroup';

export const runName = `${PREFIX}${process.pid}`;

/** The group that counts the processor time of this run's machines, and the time of such groups that were removed. */
const counted = { group: undefined, earlierSeconds: 0 };

/** The processor time of all machines that this process has started. */
export const machineSeconds = () => counted.earlierSeconds + (secondsOf(counted.group) ?? 0);

/** Where control groups are made: in one place with cgroup v2, for each controller with v1. */
function hierarchies() {
  if (fs.existsSync(path.join(ROOT, 'cgroup.controllers'))) return [ROOT];
  return fs
    .readdirSync(ROOT, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => path.join(ROOT, entry.name))
    .filter((folder) => fs.statfsSync(folder).type !== fs.statfsSync(ROOT).type); // a plain folder is no hierarchy
}

/** With cgroup v2, a group has only the controllers that its parent passes on. */
function passControllersOn(group) {
  const controllers = fs.readFileSync(path.join(group, 'cgroup.controllers'), 'utf8');
  try {
    fs.writeFileSync(path.join(group, 'cgroup.subtree_control'), controllers.replace(/\b(?=\w)/g, '+'));
  } catch (cause) {
    throw new Error(`${group} can't pass its controllers on. In a container, start the tests with .ci/run.`, { cause });
  }
}

/** Gives one folder for each hierarchy, in which the run makes the groups of its nodes. */
export function makeGroups({ withCpuset = false } = {}) {
  const isCpuset = (folder) => path.basename(folder) === 'cpuset';
  return hierarchies()
    .filter((hierarchy) => withCpuset || !isCpuset(hierarchy))
    .map((hierarchy) => {
      const group = path.join(hierarchy, runName);
      fs.mkdirSync(group);
      if (hierarchy === ROOT) for (const each of [ROOT, group]) passControllersOn(each);
      // A machine with both versions of cgroups counts in two hierarchies. The first is the one that meter.mjs uses.
      if (secondsOf(group) !== undefined) counted.group ??= group;
      if (isCpuset(hierarchy)) {
        // A new group there has no processor, and takes no process. The groups below this one copy its settings.
        for (const file of ['cpuset.cpus', 'cpuset.mems'])
          fs.writeFileSync(path.join(group, file), fs.readFileSync(path.join(hierarchy, file)));
        fs.writeFileSync(path.join(group, 'cgroup.clone_children'), '1');
      }
      return group;
    });
}

/** Removes what this run and dead ones have left among the control groups and in `folder`. */
export async function removeLeftovers(folder) {
  Object.assign(counted, { earlierSeconds: machineSeconds(), group: undefined });
  const isLeft = (name) => name.startsWith(PREFIX) && (name === runName || !isRunning(name));
  for (const hierarchy of hierarchies())
    for (const name of fs.readdirSync(hierarchy).filter(isLeft)) await removeGroup(path.join(hierarchy, name));
  for (const name of fs.existsSync(folder) ? fs.readdirSync(folder).filter(isLeft) : [])
    execFileSync('rm', ['-rf', path.join(folder, name)]); // many times as fast as fs.rmSync
}

/** Its process id may have gone to another program since. */
export function isRunning(name) {
  try {
    return path.basename(fs.readlinkSync(`/proc/${name.slice(PREFIX.length)}/exe`)).startsWith('node');
  } catch {
    return false;
  }
}

/** A group can go when it has no group and no process in it; the last ones may still be ending. */
async function removeGroup(group) {
  for (const entry of fs.readdirSync(group, { withFileTypes: true }))
    if (entry.isDirectory()) await removeGroup(path.join(group, entry.name));
  for (let triesLeft = 50; ; triesLeft -= 1) {
    try {
      return fs.rmdirSync(group);
    } catch (error) {
      if (error.code !== 'EBUSY' || triesLeft === 0) throw error;
      await sleep(100);
    }
  }
}
