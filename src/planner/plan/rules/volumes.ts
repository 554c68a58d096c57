/** What becomes of the volumes of an app, and of what else its services ask of their node. */
import path from 'node:path';
import { folderPathProblem } from '../../../core/model/data/folders';
import type { Volume } from '../read/service';
import { has, inFolder, type App } from './app';
import { noteUnusedKeys } from '../../../core/deploy/project/facts/unusedKeys';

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

export function refuseAccessToNode({ services, sheet }: App): void {
  for (const { name: service, source, fields, unusedKeys } of services) {
    const refused = fields.filter((field) => NEEDS_THE_NODE.includes(field));
    for (const field of refused)
      sheet.refuse(source, `${service} sets "${field}", but apps get no access to their node.`);
    sheet.leftOut.push(
      ...noteUnusedKeys(
        unusedKeys.filter((key) => !refused.includes(key)),
        source,
        service,
      ),
    );
  }
}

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
    service: app.key,
    source: inFolder(app, source),
  })),
];

/** One volume can become the shared folder, and one of uploads comes first. */
export function judgeVolumes(app: App): KeptVolume | undefined {
  const { sheet } = app;
  const candidates = new Map<string, KeptVolume>();
  for (const volume of listVolumes(app)) {
    const { service, source, target } = volume;
    const fate = judge(volume, app, has(app, 'database'));
    if (fate === 'kept') candidates.set(target, { path: target, source });
    if (fate === 'dropped')
      sheet.leaveOut(
        source,
        `The mount at ${target}. That folder has only the files from the app's image, and files that it writes there are lost at each deploy`,
      );
    if (fate === 'dockerSocket')
      sheet.refuse(source, `${service} mounts the Docker socket, which would give it control of the whole cluster.`);
    if (fate === 'mountedFiles')
      sheet.refuse(
        source,
        `${service} mounts files at ${target} from your computer, so the nodes don't have them. Copy them into the image with a Dockerfile.`,
      );
    if (fate === 'dataOnDisk')
      sheet.refuse(
        source,
        `${service} keeps data in ${target}, which would be lost at each deploy. If that is a database such as SQLite, use PostgreSQL. For plain files, run Add Shared Folder.`,
      );
  }
  const [kept, ...more] = [...candidates.values()].sort(
    (a, b) => Number(UPLOADS.test(b.path)) - Number(UPLOADS.test(a.path)),
  );
  for (const each of more)
    sheet.refuse(
      each.source,
      `An app has only one shared folder, so the files in ${each.path} are lost at each deploy.`,
    );
  return kept;
}
