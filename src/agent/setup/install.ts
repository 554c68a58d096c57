import { readFile, rm } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import { readChangedAt } from '../cluster/clusterView';
import { AgentError } from '../errors';
import { AGENT_PATH, UNITS } from '../../protocol';
import { readIfPresent, replaceFile, RUN_FOLDER } from '../system/files';
import { callOwnAgent } from '../system/callOwnAgent';
import { mustRun, runProgram } from '../system/program';
import { every, MINUTE } from '../system/timing';
import { needsNameRelay } from './nameRelay';
import { DAEMON_JSON, nodeFiles, type NodeFile } from './nodeFiles';
import { addMissingPackages } from '../upkeep/apt';
import { REBOOT_DUE, SETTINGS_DUE } from '../upkeep/upkeepStatus';
import { reportIfUnexpected } from '../system/unexpected';

/** The units that an install has yet to restart. One that is cut off leaves the file for the next; a reboot settles it too. */
const PENDING = `${RUN_FOLDER}/restarts`;

/** A restart of these ends the node's processes or cuts its visitors off. */
const SERVING_UNITS = [UNITS.docker, 'containerd.service', UNITS.router];

const systemctl = (...words: string[]): Promise<void> => mustRun(['systemctl', ...words]);

/** The parts that don't answer. */
async function findSilentParts(): Promise<string[]> {
  try {
    const { parts } = await callOwnAgent('status', {});
    return Object.entries(parts).flatMap(([part, answers]) => (answers ? [] : part));
  } catch (error) {
    reportIfUnexpected(error);
    return ['agent'];
  }
}

/** The units that must not be restarted now. A node that has never joined a swarm serves nothing. */
async function findServingUnits(): Promise<string[]> {
  if ((await readChangedAt()) === undefined) return [];
  const stopped = new Set<string>();
  for (const unit of SERVING_UNITS) {
    // Without quorum, Docker runs long before systemd calls it active.
    await runProgram(['systemctl', 'show', '--property=MainPID', unit], {
      onLine: (line) => {
        if (line === 'MainPID=0') stopped.add(unit);
      },
    });
  }
  return SERVING_UNITS.filter((unit) => !stopped.has(unit));
}

/** Docker accepts an empty file. */
async function readDockerSettings(): Promise<Record<string, unknown>> {
  const text = (await readIfPresent(DAEMON_JSON))?.trim() ?? '';
  if (text === '') return {};
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.unknown())), text);
  if (!parsed.success) throw new AgentError('invalidInput', `${DAEMON_JSON} is not a JSON object. Correct the file.`);
  return parsed.output;
}

/** The owner may have reformatted daemon.json, so only its values count. */
const isPresent = async ({ path, text }: NodeFile): Promise<boolean> =>
  path === DAEMON_JSON
    ? isDeepStrictEqual(JSON.parse(text), await readDockerSettings())
    : text === (await readIfPresent(path));

/** Writes the files and restarts their units. Those in `serving` go on until the next boot. */
async function applyFiles(files: readonly NodeFile[], serving: readonly string[]): Promise<void> {
  const left = await readIfPresent(PENDING);
  if (files.length === 0 && left === undefined) return;
  const units = [...new Set([...(left?.match(/\S+/g) ?? []), ...files.flatMap(({ unit }) => unit ?? [])])];
  await replaceFile(PENDING, units.join('\n'));
  const postponed = units.filter((unit) => serving.includes(unit));
  if (postponed.length > 0) await replaceFile(REBOOT_DUE, postponed.join('\n'));
  for (const { path, text, mode } of files) await replaceFile(path, text, mode);
  // The links of SysV init are not used, and would cost four more reloads of systemd.
  const enable = ['env', 'SYSTEMCTL_SKIP_SYSV=1', 'systemctl', '--no-reload', 'enable'];
  await mustRun([...enable, UNITS.docker, UNITS.registry, UNITS.agent]);
  await systemctl('daemon-reload');
  // The agent comes last: it would reload a router that still has the package's configuration.
  const others = units.filter((unit) => unit !== UNITS.agent && !serving.includes(unit));
  if (others.length > 0) await systemctl('restart', ...others);
  if (units.includes(UNITS.agent)) await systemctl('restart', UNITS.agent);
  await rm(PENDING);
}

/**
 * Makes `program` this node's agent, and configures the node. The files of serving units are held back unless the node `willReboot`:
 * otherwise any restart would bring new limits that the owner has not been asked about.
 */
export async function install(program: string, address: string, user: string, willReboot: boolean): Promise<void> {
  if (!Object.values(networkInterfaces()).some((card) => card?.some((entry) => entry.address === address)))
    throw new AgentError('invalidInput', `${address} is not an address of this node. Give its private address.`);
  await addMissingPackages();
  const docker = await readDockerSettings();
  const files: NodeFile[] = [
    { path: AGENT_PATH, text: await readFile(program, 'utf8'), unit: UNITS.agent },
    ...nodeFiles({ address, user, docker, relaysNames: await needsNameRelay() }),
  ];
  const present = await Promise.all(files.map(isPresent));
  const changed = files.filter((_, index) => present[index] !== true);
  const serving = await findServingUnits();
  const held = willReboot ? [] : changed.filter(({ unit = '' }) => serving.includes(unit));

  if (held.length > 0) await replaceFile(SETTINGS_DUE, held.map(({ path }) => path).join('\n'));
  await applyFiles(
    changed.filter((file) => !held.includes(file)),
    serving,
  );
  if (held.length === 0) await rm(SETTINGS_DUE, { force: true });
  await systemctl('start', ...Object.values(UNITS));

  for await (const waited of every(150)) {
    const silent = await findSilentParts();
    if (silent.length === 0) return;
    if (waited > MINUTE)
      throw new Error(
        `These services on the node are not responding: ${silent.join(', ')}. See journalctl on the node.`,
      );
  }
}
