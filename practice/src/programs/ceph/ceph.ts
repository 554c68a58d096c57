import { dockerOf } from '../../daemons/docker/dockerOf';
import type { HostInside, Output } from '../../node/inside';
import { parseOptions } from '../system/options';
import type { CephView } from '../../daemons/deis/ceph';
import { staleGroups, viewCeph } from '../../daemons/deis/ceph';
import type { CephMap, Osd } from '../../daemons/deis/cephMap';
import { changeCephMap, moveData } from '../../daemons/deis/cephMap';
import {
  dumpJson,
  dumpText,
  health,
  healthJson,
  healthText,
  monitorJson,
  monitorsText,
  quorumJson,
  statusJson,
  statusText,
  stuckGroups,
  treeText,
} from './cephReport';

/** Ceph's defaults: its client tries a monitor every 3 s (`mon client hunt interval`) and gives up after 300 s. */
const HUNT_MS = 3_000;
const AUTHENTICATE_MS = 300_000;
const BUSY = 16;
const INVALID = 22;

interface Answer {
  /** Of a change: on stderr, as its client does. */
  readonly said?: string;
  readonly text?: string;
  readonly json?: object;
  readonly code?: number;
}

/** `ceph` in a container of the store: what health probes and the replacing of a node need. */
export async function ceph(inside: HostInside, args: readonly string[], output: Output): Promise<number> {
  const { words, values, flags } = parseOptions(args, {
    flags: { '-s': 'status', '--status': 'status' },
    values: { '-f': 'format', '--format': 'format' },
  });
  if (words[0] === 'daemon') {
    return askDaemon(inside, words.slice(1), output);
  }
  if (!(await huntForQuorum(inside))) {
    output.stderr('monclient(hunting): authenticate timed out after 300\nError connecting to cluster: TimedOut\n');
    return 1;
  }
  const command = flags.has('status') ? ['status'] : words;
  const {
    said,
    text,
    json,
    code = 0,
  } = ask(inside, command) ??
    change(inside, command) ?? { said: 'no valid command found\nError EINVAL: invalid command', code: INVALID };
  const wantsJson = values.get('format')?.at(-1)?.startsWith('json') === true;
  if (json !== undefined && (wantsJson || text === undefined)) {
    output.stdout(`\n${JSON.stringify(json)}\n`);
  } else if (text !== undefined) {
    output.stdout(`${text.trimEnd()}\n`);
  }
  if (said !== undefined) {
    output.stderr(`${said}\n`);
  }
  return code;
}

async function huntForQuorum(inside: HostInside): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < AUTHENTICATE_MS; waitedMs += HUNT_MS) {
    if (viewCeph(inside).hasQuorum) return true;
    await inside.simulation.timeline.sleep(HUNT_MS, inside.host.power);
  }
  return false;
}

/** The monitor's own socket answers without a quorum too. */
function askDaemon(inside: HostInside, [name = '', ...words]: readonly string[], output: Output): number {
  const { host } = inside;
  const docker = dockerOf(inside.host);
  if (name !== `mon.${host.name}` || docker.running.get('deis-store-monitor')?.isReady !== true) {
    output.stderr('admin_socket: exception getting command descriptions: [Errno 2] No such file or directory\n');
    return INVALID;
  }
  if (words.join(' ') !== 'mon_status') {
    output.stderr('no valid command found\nadmin_socket: invalid command\n');
    return INVALID;
  }
  output.stdout(`${JSON.stringify(monitorJson(viewCeph(inside), host.name), undefined, 4)}\n`);
  return 0;
}

function ask(inside: HostInside, words: readonly string[]): Answer | undefined {
  const view = viewCeph(inside);
  const now = inside.simulation.timeline.now();
  // What is stuck may have a threshold in seconds.
  switch (words.join(' ').replace(/^(pg dump_stuck stale) \d+$/, '$1')) {
    case 'health':
      return { text: healthText(health(view, now)), json: healthJson(health(view, now)) };
    case 'status':
      return { text: statusText(view, now), json: statusJson(view, now) };
    case 'quorum_status':
      return { json: quorumJson(view) };
    case 'mon stat':
      return { text: monitorsText(view) };
    case 'osd tree':
      return { text: treeText(view) };
    case 'osd dump':
      return { text: dumpText(view), json: dumpJson(view) };
    case 'pg dump_stuck stale':
      return { said: 'ok', ...stuckGroups(staleGroups(view)) };
    default:
      return undefined;
  }
}

function change(inside: HostInside, words: readonly string[]): Answer | undefined {
  const name = words.at(-1) ?? '';
  switch (words.slice(0, -1).join(' ')) {
    case 'osd set':
    case 'osd unset':
      return name === 'noout' ? setNoout(inside, words[1] === 'set') : undefined;
    case 'osd out':
      return osdOut(inside, name);
    case 'osd in':
      return osdIn(inside, name);
    case 'osd down':
      return osdDown(inside, name);
    case 'pg force_create_pg':
      return createGroup(inside, name);
    case 'osd crush remove':
    case 'osd crush rm':
      return crushRemove(inside, name);
    case 'auth del':
      return deleteKey(inside, name);
    case 'osd rm':
      return removeOsd(inside, name);
    case 'mon remove':
    case 'mon rm':
      return removeMonitor(inside, name);
    default:
      return undefined;
  }
}

function setNoout(inside: HostInside, hasNoout: boolean): Answer {
  changeCephMap(inside, (map) => {
    map.hasNoout = hasNoout;
  });
  return { said: hasNoout ? 'set noout' : 'unset noout' };
}

function changeOsd(inside: HostInside, id: number, edit: (osd: Osd, map: CephMap) => void): void {
  changeCephMap(inside, (map) => {
    for (const osd of map.osds.filter((entry) => entry.id === id)) {
      edit(osd, map);
    }
  });
}

/** `3` and `osd.3` */
const findOsd = (inside: HostInside, name: string): CephView['osds'][number] | undefined =>
  viewCeph(inside).osds.find(({ id }) => name === String(id) || name === `osd.${id}`);

function osdOut(inside: HostInside, name: string): Answer {
  const osd = findOsd(inside, name);
  if (osd?.isIn !== true) {
    return { said: osd === undefined ? `osd.${name} does not exist. ` : `osd.${osd.id} is already out. ` };
  }
  const lost = staleGroups(viewCeph(inside));
  changeOsd(inside, osd.id, (entry, map) => {
    entry.isIn = false;
    map.lostGroups = [...lost];
    moveData(inside, map);
  });
  return { said: `marked out osd.${osd.id}. ` };
}

function osdIn(inside: HostInside, name: string): Answer {
  const osd = findOsd(inside, name);
  if (osd?.isIn !== false) {
    return { said: osd === undefined ? `osd.${name} does not exist. ` : `osd.${osd.id} is already in. ` };
  }
  changeOsd(inside, osd.id, (entry, map) => {
    entry.isIn = true;
    delete entry.wasMarkedOut;
    moveData(inside, map);
  });
  return { said: `marked in osd.${osd.id}. ` };
}

/** One that lives says at once that it is up. */
function osdDown(inside: HostInside, name: string): Answer {
  const osd = findOsd(inside, name);
  return {
    said:
      osd === undefined
        ? `osd.${name} does not exist. `
        : osd.isUp
          ? `marked down osd.${osd.id}. `
          : `osd.${osd.id} is already down. `,
  };
}

/** Empty, where all that had it are gone. */
function createGroup(inside: HostInside, name: string): Answer {
  if (!/^\d+\.[\da-f]+$/.test(name)) {
    return { said: `Error EINVAL: invalid command`, code: INVALID };
  }
  changeCephMap(inside, (map) => {
    map.lostGroups = (map.lostGroups ?? []).filter((group) => group !== name);
  });
  return { said: `pg ${name} now creating, ok` };
}

function crushRemove(inside: HostInside, name: string): Answer {
  const osd = findOsd(inside, name);
  const lost = staleGroups(viewCeph(inside));
  if (osd?.isInCrush !== true || !name.startsWith('osd.')) {
    return { said: `device '${name}' does not appear in the crush map` };
  }
  changeOsd(inside, osd.id, (entry, map) => {
    entry.isInCrush = false;
    if (entry.isIn) {
      map.lostGroups = [...lost];
      moveData(inside, map);
    }
  });
  return { said: `removed item id ${osd.id} name '${name}' from crush map` };
}

function deleteKey(inside: HostInside, name: string): Answer {
  const osd = findOsd(inside, name);
  if (osd?.hasKey !== true) {
    return { said: `entity ${name} does not exist` };
  }
  changeOsd(inside, osd.id, (entry) => {
    entry.hasKey = false;
  });
  return { said: 'updated' };
}

function removeOsd(inside: HostInside, name: string): Answer {
  const osd = findOsd(inside, name);
  if (osd === undefined) {
    return { said: `osd.${name.replace('osd.', '')} does not exist. ` };
  }
  if (osd.isUp) {
    return { said: `Error EBUSY: osd.${osd.id} is still up; must be down before removal. `, code: BUSY };
  }
  changeCephMap(inside, (map) => {
    map.osds = map.osds.filter(({ id }) => id !== osd.id);
  });
  return { said: `removed osd.${osd.id}` };
}

function removeMonitor(inside: HostInside, name: string): Answer {
  const { monitors } = viewCeph(inside);
  const monitor = monitors.find((entry) => entry.name === name);
  if (monitor === undefined) {
    return { said: `mon ${name} does not exist or has already been removed` };
  }
  if (monitors.length === 1) {
    return { said: `Error EINVAL: error: can't remove last monitor ${name}`, code: INVALID };
  }
  changeCephMap(inside, (map) => {
    map.monitors = map.monitors.filter((entry) => entry.name !== name);
  });
  return {
    said: `removed mon.${name} at ${monitor.address}:6789/0, there are now ${monitors.length - 1} monitors`,
  };
}
