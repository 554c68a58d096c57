/** Turns a volume of an app's services into its shared folder, and lists the others. */
import path from 'node:path';
import { folderPathProblem } from '../../model/folders';
import type { App } from './app';
import { noteUnusedKeys } from '../facts/unusedKeys';

const UPLOADS = /media|upload|storage|attachment|public\/system|\/(?:files|images|photos|documents)$/i;
/** Rails and Laravel keep their SQLite files here, beside the uploads. */
const MAY_HOLD_SQLITE = '/storage';
const DISPOSABLE =
  /node_modules|vendor|cache|static|bundle|venv|\/(?:logs?|tmp|dist|build|\.next|deps|_build|localtime|timezone)(?:$|\/)/;
const NEEDS_THE_NODE = ['privileged', 'cap_add', 'devices', 'network_mode', 'pid', 'gpus'];

/** `hasDatabase`: a volume without a telling name then holds files, not an embedded database. */
export function findVolumes(app: App, hasDatabase: boolean) {
  const { services, build, all, leaveOut, refuse } = app;
  const ofOtherHosts = (app.needs.otherHosts?.volumes ?? []).map(({ sign, source }) => ({
    name: app.name,
    source: app.inFolder(source),
    volumes: [{ from: 'volume', target: path.posix.resolve('/', sign) }],
  }));
  for (const { name, source, fields, unusedKeys } of services) {
    const refused = fields.filter((field) => NEEDS_THE_NODE.includes(field));
    for (const field of refused) refuse(`${name} sets "${field}", but apps get no access to their node.`, source);
    const others = unusedKeys.filter((key) => !refused.includes(key));
    for (const { text, subjects } of noteUnusedKeys(others, source, name)) leaveOut(text, source, subjects);
  }
  const kept = new Map<string, string>();
  for (const { name, source, volumes } of [...services, ...ofOtherHosts]) {
    for (const { from, target } of volumes) {
      const isFile = /[^/]\.\w{1,8}$/.test(target) && !/\.(?:db|sqlite3?)$/.test(target);
      const isNamed = from !== '' && !/[/\\]|^\./.test(from);
      const isData = isNamed || (!isFile && /\b(?:data|db|sqlite3?)\b|\/var\/lib\//i.test(`${from} ${target}`));
      const isUploads = !isFile && from !== '' && UPLOADS.test(target);
      // A shared folder can't hold SQLite, and an app that gets a database does not need the file.
      const isReplaced =
        hasDatabase && all.some(({ value = '' }) => value.includes(`${target}/`) && /\.(?:db|sqlite3?)$/.test(value));
      if (from.includes('docker.sock'))
        refuse(`${name} mounts the Docker socket, which would give it control of the whole cluster.`, source);
      else if (isReplaced || (!isUploads && (!isData || DISPOSABLE.test(target)))) {
        const isNeeded = build === undefined && from !== '' && !isReplaced && !DISPOSABLE.test(target);
        if (isNeeded)
          refuse(`${name} mounts files at ${target}, which nodes don't have. Copy them in with a Dockerfile.`, source);
        else
          leaveOut(
            `The mount at ${target}. The app sees what its image has there, and files that it writes there are lost at each deploy`,
            source,
          );
      } else if (
        (hasDatabase || (isUploads && !target.endsWith(MAY_HOLD_SQLITE))) &&
        folderPathProblem(target) === undefined
      )
        kept.set(target, source);
      else
        refuse(
          `${name} keeps data in ${target}, which would be lost at each deploy. If that is a database such as SQLite, use PostgreSQL. For plain files, run Add Shared Folder.`,
          source,
        );
    }
  }
  const [folder, ...more] = [...kept].sort(([a], [b]) => Number(UPLOADS.test(b)) - Number(UPLOADS.test(a)));
  for (const [path, source] of more)
    refuse(`An app has only one shared folder, so the files in ${path} are lost at each deploy.`, source);
  return folder && { path: folder[0], source: folder[1] };
}
