import { readFile, rm } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import * as v from 'valibot';
import { AgentError } from '../errors';
import { AGENT_PATH, UNITS } from '../protocol';
import { readIfPresent, replaceFile, RUN_FOLDER } from '../system/files';
import { callOwnAgent } from '../system/callOwnAgent';
import { mustRun } from '../system/program';
import { every, MINUTE } from '../system/timing';
import { needsNameRelay } from './nameRelay';
import { DAEMON_JSON, nodeFiles, type NodeFile } from './nodeFiles';
import { addMissingPackages } from '../upkeep/apt';

/** The units that an install has yet to restart. One that is cut off leaves the file for the next; a reboot settles it too. */
const PENDING = `${RUN_FOLDER}/restarts`;

const systemctl = (...words: string[]): Promise<void> => mustRun(['systemctl', ...words]);

/** The parts that don't answer. */
async function findSilentParts(): Promise<string[]> {
  try {
    const { parts } = await callOwnAgent('status', {});
    return Object.entries(parts).flatMap(([part, answers]) => (answers ? [] : part));
  } catch {
    return ['agent'];
  }
}

/** Makes `program` this node's agent, and configures the node. */
export async function install(program: string, address: string, user: string): Promise<void> {
  if (!Object.values(networkInterfaces()).some((card) => card?.some((entry) => entry.address === address)))
    throw new AgentError('invalidInput', `${address} is not an address of this node. Give its private address.`);
  await addMissingPackages();
  const docker = v.parse(v.record(v.string(), v.unknown()), JSON.parse((await readIfPresent(DAEMON_JSON)) ?? '{}'));
  const files: NodeFile[] = [
    { path: AGENT_PATH, text: await readFile(program, 'utf8'), unit: UNITS.agent },
    ...nodeFiles({ address, user, docker, relaysNames: await needsNameRelay() }),
  ];
  const present = await Promise.all(files.map(({ path }) => readIfPresent(path)));
  const changed = files.filter(({ text }, index) => text !== present[index]);
  const left = await readIfPresent(PENDING);
  const restarts = new Set([...(left?.match(/\S+/g) ?? []), ...changed.flatMap(({ unit }) => unit ?? [])]);

  if (changed.length > 0 || left !== undefined) {
    await replaceFile(PENDING, [...restarts].join('\n'));
    for (const { path, text, mode } of changed) await replaceFile(path, text, mode);
    // The links of SysV init are not used, and would cost four more reloads of systemd.
    const enable = ['env', 'SYSTEMCTL_SKIP_SYSV=1', 'systemctl', '--no-reload', 'enable'];
    await mustRun([...enable, UNITS.docker, UNITS.registry, UNITS.agent]);
    await systemctl('daemon-reload');
    // The agent comes last: it would reload a router that still has the package's configuration.
    const others = [...restarts].filter((unit) => unit !== UNITS.agent);
    if (others.length > 0) await systemctl('restart', ...others);
    if (restarts.has(UNITS.agent)) await systemctl('restart', UNITS.agent);
    await rm(PENDING);
  }
  await systemctl('start', ...Object.values(UNITS));

  for await (const waited of every(150)) {
    const silent = await findSilentParts();
    if (silent.length === 0) return;
    if (waited > MINUTE)
      throw new Error(`These parts of the node don't answer: ${silent.join(', ')}. See journalctl on the node.`);
  }
}
