/** How an image and a config become a release, and what a release does to its app's record. */
import { FIRST_WEB_PROCESSES, DEFAULT_PORT } from '../../../core/defaults/apps';
import { summarizeFile } from '../../../core/deploy/file/drift';
import { listStopped } from '../../../core/deploy/file/owner';
import { fieldId, type FileRecord } from '../../../core/model/apps/appFile';
import { CMD, ENTRYPOINT, splitCommand } from '../../../core/model/apps/appSettings';

import { quote } from '../../../core/parse/shellWord';
import { settingsOf, type AppRecord, type ReleaseEntry } from '../../cluster/appRecord';
import type { Build, ReleaseData } from '../../cluster/releaseRecord';
import type { Image } from '../../docker/images';
import { AgentError } from '../../errors';
import { imageCheck } from '../../health/checkSpec';
import type { Source } from '../../deploy/builder';
import { tagOf } from '../../deploy/registry';
import { findEmptyNames } from '../../../core/model/cluster/apps';
import { configValueProblem, LIMITS } from '../../../protocol/rules';
import { scaleWithoutPause } from './pause';
import { lastPushOf, pushOfImage } from './pushedCommits';
import type { AppJson } from '../../jobs/definitions/appJson';

function findPort({ Config }: Image, exposedPort: number | undefined): number | undefined {
  const named = Config.Env.find((entry) => entry.startsWith('PORT='))?.slice('PORT='.length);
  if (named !== undefined && configValueProblem(named, 'PORT') === undefined) return Number(named);
  const ports = Config.ExposedPorts.filter((port) => !port.endsWith('/udp')).map((port) => Number.parseInt(port, 10));
  return ports.find((port) => port === exposedPort) ?? ports.sort((a, b) => a - b).find((port) => port !== 22);
}

/** Adds the commands of the app's settings to those of the Procfile, which win. */
export function withCommands(source: Source, { Config }: Image, app: Pick<AppRecord, 'settings'>): Source {
  const ofImage = (word: string): string[] => (word === ENTRYPOINT ? Config.Entrypoint : Config.Cmd).map(quote);
  const added = settingsOf(app).commands.map((line): [string, string] => {
    const [type, command] = splitCommand(line);
    const words = command.split(' ').flatMap((word) => (word === ENTRYPOINT || word === CMD ? ofImage(word) : word));
    return [type, words.join(' ')];
  });
  const procfile = new Map([...added, ...(source.procfile ?? [])]);
  if (procfile.size > LIMITS.types)
    throw new AgentError(
      'invalidInput',
      `At most ${LIMITS.types} process types are allowed. Remove one from the Procfile or in App Settings.`,
    );
  return { ...source, procfile };
}

export function describeBuild(
  image: Image,
  { procfile, exposedPort }: Source,
  givenPort?: number,
  jobs: AppJson['jobs'] = [],
): { build: Build; warnings: string[] } {
  const { Cmd, Entrypoint, StopSignal, Volumes } = image.Config;
  const port = givenPort ?? findPort(image, exposedPort);
  const { release: releaseCommand, ...listed } = Object.fromEntries(procfile ?? []);
  const hasCommand = Cmd.length + Entrypoint.length > 0;
  // Most base images have a command. If the Procfile lists only workers, that command runs only when the image names a port.
  const isWeb = hasCommand && (Object.keys(listed).length === 0 || port !== undefined);
  const commands: Build['commands'] = { ...(isWeb && { web: null }), ...listed };
  if (Object.keys(commands).length === 0)
    throw new AgentError('invalidInput', 'The image has no command. Add CMD to the Dockerfile, or a Procfile.');
  const warnings: string[] = [];
  if (port === undefined && 'web' in commands)
    warnings.push(
      `The image does not set a port with EXPOSE or PORT. The app must listen on $PORT, which is ${DEFAULT_PORT} unless you set it in the app's configuration.`,
    );
  const build = {
    tag: tagOf(image.Id),
    port: port ?? DEFAULT_PORT,
    stopSignal: StopSignal,
    commands,
    releaseCommand,
    ...(jobs.length > 0 && { cron: jobs }),
    ...(Volumes.length > 0 && { volumes: Volumes }),
    check: imageCheck(image.Config),
    waitsForChildren: true,
    ...(!image.Config.Env.some((entry) => entry.startsWith('PYTHONUNBUFFERED=')) && { isUnbuffered: true }),
  };
  return { build: { ...build, ...(Entrypoint[0] === '/init' && { hasOwnInit: true }) }, warnings };
}

/** A type keeps its process count, even across a release that lacks the type. A new type starts only if it is `web`, or the app would run nothing without it. */
function scaleFor(old: AppRecord['scale'], types: readonly string[]): AppRecord['scale'] {
  const known = new Map(Object.entries(old));
  const isAllNew = !types.includes('web') && !types.some((type) => known.has(type));
  const first = (type: string): number => (type === 'web' ? FIRST_WEB_PROCESSES : Number(isAllNew));
  return Object.fromEntries(types.map((type) => [type, known.get(type) ?? first(type)]));
}

/** Warns about process types that a release adds without starting them, or removes. */
export function warnOfTypes(old: AppRecord['scale'], scale: AppRecord['scale']): string[] {
  const added = Object.keys(scale).filter((type) => scale[type] === 0 && !Object.hasOwn(old, type));
  const dropped = Object.keys(old).filter((type) => old[type] !== 0 && !Object.hasOwn(scale, type));
  return [
    ...added.map((type) => `The new process type ${type} is scaled to 0. Run Scale App to start it.`),
    ...dropped.map(
      (type) =>
        `This release has no process type ${type}, so those processes stop. Process types are defined in the Procfile.`,
    ),
  ];
}

/** The workers of a paused app only wait. */
export const stoppedTypesOf = (app: AppRecord, record: FileRecord | undefined): string[] =>
  listStopped(scaleWithoutPause({ ...app, scale: { ...app.formerScale, ...app.scale } }), record, app.stopped);

/** The record of `app` once `data` is its current release. `commit` is given for a git push. */
export function withRelease(
  app: AppRecord,
  id: string,
  summary: string,
  { config, build }: ReleaseData,
  commit?: string,
): AppRecord {
  const version = (app.releases[0]?.version ?? 0) + 1;
  const push = commit === undefined ? undefined : { commit, version };
  const added: ReleaseEntry = {
    id,
    version,
    summary,
    createdAt: Date.now(),
    tag: build?.tag,
    push: push ?? pushOfImage(app, build?.tag),
    commit: build?.commit,
    cron: build?.cron,
    file: summarizeFile(build?.record, config),
    ...findEmptyNames(config),
  };
  const releases = [
    added,
    ...app.releases.map((release) => ({ ...release, cron: undefined, file: undefined, emptyNames: undefined })),
  ].slice(0, LIMITS.keptReleases);
  const kept = [...new Set(releases.flatMap(({ tag }) => tag ?? []))].slice(0, LIMITS.keptImages);
  const counts = { ...app.formerScale, ...app.scale };
  const scale = scaleFor(counts, Object.keys(build?.commands ?? {}));
  const stopped = stoppedTypesOf(app, build?.record);
  const former = Object.entries(counts).filter(
    ([type, count]) => (count > 0 || type === 'web' || stopped.includes(type)) && !Object.hasOwn(scale, type),
  );
  return {
    ...app,
    releases: releases.map((release) => ({ ...release, tag: kept.find((tag) => tag === release.tag) })),
    configNames: Object.keys(config).sort(),
    scale,
    formerScale: Object.fromEntries(former.slice(-LIMITS.types)),
    stopped,
    restarts: {},
    lastPush: push ?? lastPushOf(app),
    // A deploy that is under way must not undo a newer one, or a rollback.
    prepared: build?.tag === app.releases[0]?.tag ? app.prepared : undefined,
  };
}

/** The record of `app` once the processes of `types` are replaced. */
export function withRestart(app: AppRecord, types: readonly string[]): AppRecord {
  const mark = Math.max(0, ...Object.values(app.restarts)) + 1;
  return { ...app, restarts: { ...app.restarts, ...Object.fromEntries(types.map((type) => [type, mark])) } };
}

/** The variables that any deis.jsonc has generated or asked for, and that the app still has. Undefined if there are none. */
export function listFileSecrets({ config, build }: ReleaseData): string[] | undefined {
  const names = Object.keys(config).filter(
    (name) => build?.record?.fields[fieldId('secret', name)] !== undefined || build?.formerSecrets?.includes(name),
  );
  return names.length === 0 ? undefined : names;
}

/** Undefined if nothing changes. The summary names no value. */
export function changeConfig(
  old: ReleaseData['config'],
  values: Readonly<Record<string, string | null>>,
): { config: ReleaseData['config']; summary: string } | undefined {
  const config = new Map(Object.entries(old));
  const set: string[] = [];
  const removed: string[] = [];
  for (const [key, value] of Object.entries(values)) {
    if (value === (config.get(key) ?? null)) continue;
    (value === null ? removed : set).push(key);
    if (value === null) config.delete(key);
    else config.set(key, value);
  }
  if (set.length + removed.length === 0) return undefined;
  const bytes = Buffer.byteLength([...config].flat().join('='));
  if (bytes > LIMITS.configBytes)
    throw new AgentError(
      'invalidInput',
      `The configuration would be ${bytes} bytes, but the limit is ${LIMITS.configBytes}. Remove a variable.`,
    );
  const part = (verb: string, keys: string[]): string[] =>
    keys.length === 0 ? [] : [`${verb} ${keys.length > 5 ? `${keys.length} values` : keys.join(', ')}`];
  return { config: Object.fromEntries(config), summary: [...part('Set', set), ...part('Remove', removed)].join('; ') };
}

export const hasImage = ({ releases }: AppRecord): boolean => releases.some(({ tag }) => tag !== undefined);
