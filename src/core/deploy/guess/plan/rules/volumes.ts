/** What becomes of the volumes of an app, and of what else its services ask of their node. */
import path from 'node:path';
import { folderPathProblem } from '../../../../model/folders';
import type { Volume } from '../read/service';
import { inFolder, refuse, type App } from './app';
import { leaveOut, type Finding } from './findings';

export interface KeptVolume {
  readonly path: string;
  readonly source: string;
}

type Fate = 'kept' | 'dropped' | 'dockerSocket' | 'mountedFiles' | 'dataOnDisk';

const UPLOADS = /media|upload|storage|attachment|public\/system|\/(?:files|images|photos|documents)$/i;
/** Rails and Laravel keep their SQLite files here, beside the uploads. */
const MAY_HOLD_SQLITE = '/storage';
const DISPOSABLE =
  /node_modules|vendor|cache|static|bundle|venv|\/(?:logs?|tmp|dist|build|\.next|deps|_build|localtime|timezone)(?:$|\/)/;
const SQLITE_FILE = /\.(?:db|sqlite3?)$/;
const NEEDS_THE_NODE = ['privileged', 'cap_add', 'devices', 'network_mode', 'pid', 'gpus'];

export const refuseAccessToNode = (app: App): Finding[] =>
  app.services.flatMap(({ name: service, source, fields, unusedKeys }) => {
    const refused = fields.filter((field) => NEEDS_THE_NODE.includes(field));
    return [
      ...refused.map((field) => refuse(app, { kind: 'needsNode', source, service, field })),
      leaveOut({ kind: 'unusedKeys', source, service, keys: unusedKeys.filter((key) => !refused.includes(key)) }),
    ];
  });

const isFile = ({ target }: Volume): boolean => /[^/]\.\w{1,8}$/.test(target) && !SQLITE_FILE.test(target);

const holdsUploads = (volume: Volume): boolean => !isFile(volume) && volume.from !== '' && UPLOADS.test(volume.target);

function holdsData(volume: Volume): boolean {
  const { from, target } = volume;
  const isNamed = from !== '' && !/[/\\]|^\./.test(from);
  const hasTellingPath = !isFile(volume) && /\b(?:data|db|sqlite3?)\b|\/var\/lib\//i.test(`${from} ${target}`);
  return (isNamed || hasTellingPath) && !DISPOSABLE.test(target);
}

const holdsSqlite = ({ target }: Volume, { variables }: App): boolean =>
  variables.some(({ value = '' }) => value.includes(`${target}/`) && SQLITE_FILE.test(value));

/** `hasDatabase`: a volume without a telling name then holds files, not an embedded database. */
function judge(volume: Volume, app: App, hasDatabase: boolean): Fate {
  const { from, target } = volume;
  if (from.includes('docker.sock')) return 'dockerSocket';
  // A shared folder can't hold SQLite, and an app that gets a database does not need the file.
  if (hasDatabase && holdsSqlite(volume, app)) return 'dropped';
  if (!holdsUploads(volume) && !holdsData(volume)) {
    const isLackingInImage = app.build === undefined && from !== '' && !DISPOSABLE.test(target);
    return isLackingInImage ? 'mountedFiles' : 'dropped';
  }
  const holdsOnlyFiles = hasDatabase || (holdsUploads(volume) && !target.endsWith(MAY_HOLD_SQLITE));
  return holdsOnlyFiles && folderPathProblem(target) === undefined ? 'kept' : 'dataOnDisk';
}

/** Those of its services, and the disks that it asks another host for. */
const listVolumes = (app: App): (Volume & { readonly service: string; readonly source: string })[] => [
  ...app.services.flatMap(({ name, source, volumes }) => volumes.map((each) => ({ ...each, service: name, source }))),
  ...(app.needs.otherHosts?.volumes ?? []).map(({ sign, source }) => ({
    from: 'volume',
    target: path.posix.resolve('/', sign),
    service: app.name,
    source: inFolder(app, source),
  })),
];

/** One volume can become the shared folder, and one of uploads comes first. */
export function judgeVolumes(app: App, hasDatabase: boolean): { kept: KeptVolume | undefined; findings: Finding[] } {
  const findings: Finding[] = [];
  const candidates = new Map<string, KeptVolume>();
  for (const volume of listVolumes(app)) {
    const { service, source, target } = volume;
    const fate = judge(volume, app, hasDatabase);
    if (fate === 'kept') candidates.set(target, { path: target, source });
    else if (fate === 'dropped') findings.push(leaveOut({ kind: 'mount', source, path: target }));
    else findings.push(refuse(app, { kind: fate, source, service, path: target }));
  }
  const [kept, ...more] = [...candidates.values()].sort(
    (a, b) => Number(UPLOADS.test(b.path)) - Number(UPLOADS.test(a.path)),
  );
  return { kept, findings: [...findings, ...more.map((each) => refuse(app, { kind: 'secondFolder', ...each }))] };
}
