import { dockerOf } from '../../daemons/docker/dockerOf';
import * as v from 'valibot';
import { resolvePath } from '../../node/files/path';
import type { HostInside } from '../../node/inside';
import { insideOf } from '../../node/inside';
import type { OptionTable } from '../system/options';
import { parseOptions } from '../system/options';
import type { Program, ProgramContext } from '../program';
import { ceph } from './ceph';
import { injectMonitors, ownCephMap } from '../../daemons/deis/cephMap';

/** No node has them: they lie in the images of the store alone. */
const DIRECTORY = '/usr/lib/ceph/bin';
const INVALID = 22;

/** The real file is binary. */
const monmapSchema = v.object({
  epoch: v.number(),
  fsid: v.string(),
  monitors: v.array(v.object({ name: v.string(), address: v.string() })),
});
type Monmap = v.InferOutput<typeof monmapSchema>;

const say = (context: ProgramContext, code: number, ...lines: string[]): number => {
  context.stderr(lines.map((line) => `${line}\n`).join(''));
  return code;
};

const fileAt = ({ workingDirectory }: ProgramContext, path: string): string => resolvePath(workingDirectory, path);

function readMonmap(context: ProgramContext, path: string): Monmap | undefined {
  try {
    const text = insideOf(context.host).tree.text(fileAt(context, path)) ?? '';
    return v.parse(monmapSchema, JSON.parse(text));
  } catch {
    return undefined;
  }
}

const writeMonmap = (context: ProgramContext, path: string, monmap: Monmap): void =>
  insideOf(context.host).tree.write(fileAt(context, path), JSON.stringify(monmap));

/** The node itself, around the container that this runs in. */
const nodeOf = ({ host }: ProgramContext): HostInside => {
  const { simulation, host: own } = insideOf(host);
  return insideOf(simulation.host(own.dropletId) ?? own);
};

const MON_TABLE: OptionTable = {
  flags: {},
  values: {
    '-i': 'id',
    '--id': 'id',
    '--extract-monmap': 'extract',
    '--inject-monmap': 'inject',
  },
};

/** `ceph-mon -i NAME --extract-monmap FILE` and `--inject-monmap FILE`, while the monitor is stopped. */
function cephMon(context: ProgramContext): number {
  const { values } = parseOptions(context.args, MON_TABLE);
  const value = (name: string): string | undefined => values.get(name)?.at(-1);
  const id = value('id') ?? '';
  const extract = value('extract');
  const inject = value('inject');
  const node = nodeOf(context);
  const map = ownCephMap(node);
  const folder = `/var/lib/ceph/mon/ceph-${id}`;
  if (map === undefined || id !== node.host.name) {
    return say(context, 1, `monitor data directory at '${folder}' does not exist: have you run 'mkfs'?`);
  }
  if (dockerOf(node.host).running.has('deis-store-monitor')) {
    return say(
      context,
      1,
      `IO error: lock ${folder}/store.db/LOCK: Resource temporarily unavailable`,
      `error opening mon data directory at '${folder}': (22) Invalid argument`,
    );
  }
  if (extract !== undefined) {
    const fsid = '00000000-0000-0000-0000-000000000000';
    writeMonmap(context, extract, { epoch: map.epoch, fsid, monitors: map.monitors });
    return say(context, 0, `wrote monmap to ${extract}`);
  }
  if (inject === undefined) {
    return say(context, 1, 'only --extract-monmap and --inject-monmap are part of the practice cloud');
  }
  const monmap = readMonmap(context, inject);
  if (monmap === undefined) {
    return say(context, 1, `unable to read monmap from ${inject}: (2) No such file or directory`);
  }
  injectMonitors(node, monmap.monitors);
  return 0;
}

/** `monmaptool --print FILE`, `monmaptool --rm NAME FILE` */
function monmaptool(context: ProgramContext): number {
  const { words, values, flags } = parseOptions(context.args, {
    flags: { '--print': 'print', '-p': 'print', '--clobber': 'clobber' },
    values: { '--rm': 'rm' },
  });
  const [file = ''] = words;
  const monmap = readMonmap(context, file);
  context.stdout(`monmaptool: monmap file ${file}\n`);
  if (monmap === undefined) {
    return say(context, 255, `monmaptool: couldn't open ${file}: (2) No such file or directory`);
  }
  let { monitors } = monmap;
  for (const name of values.get('rm') ?? []) {
    context.stdout(`monmaptool: removing ${name}\n`);
    if (!monitors.some((monitor) => monitor.name === name)) {
      return say(context, INVALID, `monmaptool: map does not contain ${name}`);
    }
    monitors = monitors.filter((monitor) => monitor.name !== name);
  }
  if (flags.has('print')) {
    const rows = monitors.map(({ name, address }, rank) => `${rank}: ${address}:6789/0 mon.${name}`);
    const head = [`epoch ${monmap.epoch}`, `fsid ${monmap.fsid}`, 'last_changed 0.000000', 'created 0.000000'];
    context.stdout([...head, ...rows, ''].join('\n'));
  }
  if (values.has('rm')) {
    context.stdout(`monmaptool: writing epoch ${monmap.epoch} to ${file} (${monitors.length} monitors)\n`);
    writeMonmap(context, file, { ...monmap, monitors });
  }
  return 0;
}

const program = (name: string, run: (context: ProgramContext) => number | Promise<number>): Program => ({
  name,
  directory: DIRECTORY,
  run: async (context) => await run(context),
});

/**
 * Ceph in scripts inside a container, and what takes a lost monitor out of the map of one that is left: after Ceph's manual, there is
 * no recording.
 */
export const cephPrograms: readonly Program[] = [
  program('ceph', (context) => ceph(nodeOf(context), context.args, context)),
  program('ceph-mon', cephMon),
  program('monmaptool', monmaptool),
];
