/** Collects what `findAdvice` needs after a deploy from this computer. */
import { CMD, ENTRYPOINT } from '../model/appSettings';
import { ClusterError, lastLinesOf } from '../model/errors';
import { internalHost } from '../model/names';
import type { ClusterSnapshot } from '../model/snapshot';
import { parseLog } from '../parse/appLog';
import { parseProcfile } from '../parse/procfile';
import type { DeploySource, Visit } from '../ports/apps';
import type { PlatformRun } from '../ports/platform';
import type { FolderReader } from '../ports/programs';
import { isGoodAnswer } from './deployNotes';
import { findAdvice, type Advice } from './failureAdvice';
import { CAUSE_LINES, findCauses } from './failureCause';

export interface FailedDeploy {
  readonly run: PlatformRun;
  readonly readCluster: () => ClusterSnapshot;
  readonly app: string;
  readonly source: DeploySource;
  readonly folders: FolderReader;
}

const MAX_SETTINGS_FILES = 20;
const HOSTS_VARIABLE =
  /^[ \t]*ALLOWED_HOSTS\b[^=\n]{0,40}=[^=]{0,200}?\b(?:env\w{0,4}|getenv|config)\b[^"'\n]{0,20}["']([A-Z][A-Z\d_]+)["']/m;

async function findHostsVariable({ run, source, folders }: FailedDeploy): Promise<string | undefined> {
  if (source.kind === 'image') return undefined;
  const { names } = await folders.pack(source.folder, run.signal);
  const files = names.filter((name) => /(?:^|\/)settings(?:\/\w+)?\.py$/.test(name) && !name.includes('site-packages'));
  const texts = await Promise.all(
    files.slice(0, MAX_SETTINGS_FILES).map((name) => folders.readText(source.folder, name)),
  );
  return HOSTS_VARIABLE.exec(texts.join('\n'))?.[1];
}

async function hasMigrationFiles({ run, source, folders }: FailedDeploy): Promise<boolean | undefined> {
  if (source.kind === 'image') return undefined;
  const { names } = await folders.pack(source.folder, run.signal);
  return names.some((name) => name.endsWith('/migration.sql'));
}

/** It never rejects, because advice must not take the place of the deploy's own result. */
async function advise(
  deploy: FailedDeploy,
  read: () => Promise<string>,
  { isAnswering = false, hasNoPort = false },
): Promise<Advice | undefined> {
  const { run, readCluster, app, source, folders } = deploy;
  // The advice names commands that only such a platform has.
  if (run.platform.databases === undefined) return undefined;
  try {
    const [output, { configNames, domains, settings }] = await Promise.all([
      read(),
      run.platform.apps.readDetails(run, app),
    ]);
    const cluster = readCluster();
    const hosts = settings?.isPrivate === true ? [internalHost(app)] : [...domains, `${app}.${cluster.domain ?? ''}`];
    const causes = findCauses(output, hosts).map(({ kind }) => kind);
    const isRefused = causes.includes('host');
    const procfile = source.kind === 'image' ? '' : await folders.readText(source.folder, 'Procfile');
    const commands = parseProcfile([...(settings?.commands ?? []), procfile].join('\n'));
    const isAttached = (each: { app: string; state: string }): boolean => each.app === app && each.state === 'attached';
    const found = findAdvice(output, {
      app,
      configNames,
      hosts,
      isAnswering,
      hasDatabase: cluster.database?.databases.some(isAttached) === true,
      hasRedis: cluster.redis?.some(isAttached) === true,
      hostsVariable: isRefused ? await findHostsVariable(deploy).catch(() => undefined) : undefined,
      releaseCommand: parseProcfile(procfile ?? '').has('release') ? undefined : commands.get('release'),
      hasMigrationFiles: causes.includes('table') ? await hasMigrationFiles(deploy).catch(() => undefined) : undefined,
    });
    if (found?.fix?.kind === 'addReleaseCommand' && commands.has('release')) return { advice: found.advice };
    const isOnly = [...commands.keys()].every((type) => type === 'web' || type === 'release');
    // An app that has served requests has a fault, and only a type that never ran gets its number from a deploy.
    if (
      found !== undefined ||
      !hasNoPort ||
      !isOnly ||
      (await run.platform.apps.list(run)).some(({ id, structure }) => id === app && 'web' in structure)
    )
      return found;
    return {
      advice: `${app} runs, but listens on no port. If it serves no requests, like a chat bot, run it as a worker.`,
      fix: { kind: 'runAsWorker', command: commands.get('web') ?? `${ENTRYPOINT} ${CMD}` },
    };
  } catch {
    return undefined;
  }
}

/** Adds the advice to the error of a release command or of new processes, and puts it at the start of the message. */
export async function adviseOnError(deploy: FailedDeploy, error: unknown): Promise<Advice | undefined> {
  const output = lastLinesOf(error).join('\n');
  if (!ClusterError.is(error, 'unitFailed', 'commandFailed')) return undefined;
  const hasNoPort = 'hasNoPort' in error;
  if (output === '' && !hasNoPort) return undefined;
  const found = await advise(deploy, () => Promise.resolve(output), { hasNoPort });
  if (found !== undefined) Object.assign(error, found, { message: `${found.advice} ${error.message}` });
  return found;
}

/** For a release whose first page is an error. */
export function adviseOnAnswer(
  deploy: FailedDeploy,
  release: number | undefined,
  { status, refusal = '' }: Visit,
): Promise<Advice | undefined> {
  const read = async (): Promise<string> => {
    const log = parseLog(await deploy.run.platform.apps.readLogs(deploy.run, deploy.app, CAUSE_LINES));
    return [...log.filter(({ version }) => version === release).map(({ text }) => text), refusal].join('\n');
  };
  return advise(deploy, read, { isAnswering: isGoodAnswer(status) });
}
