/** Collects what the rules need to know of the app after a deploy from this computer. */
import path from 'node:path';
import { DeployFailure } from '../../model/deploys/deployFailure';
import { lastLinesOf, messageOf } from '../../model/errors';
import { internalHost } from '../../model/cluster/names';
import type { ClusterSnapshot } from '../../model/cluster/snapshot';
import { parseLog } from '../../parse/appLog';
import { parseProcfile } from '../../parse/procfile';
import type { AppChanges, DeploySource, Released, Visit } from '../../ports/apps';
import type { PlatformRun } from '../../ports/platform';
import type { FolderReader } from '../../ports/programs';
import { hideInCause } from '../../hiding/hideInCause';
import { hideGivenValues } from '../../hiding/hideValues';
import { isGoodAnswer } from './deployNotes';
import { describeDiagnosis, diagnose, withQuote } from '../diagnosis/diagnose';
import { CAUSE_LINES } from '../diagnosis/lastLines';
import type { Advice, AppFacts, Diagnosis } from '../diagnosis/rule';
import { withoutWildcards } from '../../model/apps/wildcards';

export interface FailedDeploy {
  readonly run: PlatformRun;
  readonly readCluster: () => ClusterSnapshot;
  readonly app: string;
  readonly source: DeploySource;
  readonly folders: FolderReader;
  /** What the deploy would have given the app. A deploy that fails stores none of it. */
  readonly changes?: AppChanges | undefined;
}

const MAX_SETTINGS_FILES = 20;
const HOSTS_VARIABLE =
  /^[ \t]*ALLOWED_HOSTS\b[^=\n]{0,40}=[^=]{0,200}?\b(?:env\w{0,4}|getenv|config)\b[^"'\n]{0,20}["']([A-Z][A-Z\d_]+)["']/m;

async function readFileFacts({ run, source, folders }: FailedDeploy): Promise<Partial<AppFacts>> {
  if (source.kind === 'image') return {};
  const { names } = await folders.pack(source.folder, run.signal);
  const files = names.filter((name) => /(?:^|\/)settings(?:\/\w+)?\.py$/.test(name) && !name.includes('site-packages'));
  const texts = await Promise.all(
    files.slice(0, MAX_SETTINGS_FILES).map((name) => folders.readText(source.folder, name)),
  );
  return {
    hostsVariable: HOSTS_VARIABLE.exec(texts.join('\n'))?.[1],
    hasMigrationFiles: names.some((name) => name.endsWith('/migration.sql')),
  };
}

async function readAppFacts(deploy: FailedDeploy, hasNoPort: boolean): Promise<AppFacts> {
  const { run, readCluster, app, source, folders, changes } = deploy;
  const { configNames, domains, settings } = await run.platform.apps.readDetails(run, app);
  const cluster = readCluster();
  const procfile = source.kind === 'image' ? '' : await folders.readText(source.folder, 'Procfile');
  const commands = parseProcfile([...(changes?.settings.commands ?? settings?.commands ?? []), procfile].join('\n'));
  const isAttached = (each: { app: string; state: string }): boolean => each.app === app && each.state === 'attached';
  // An app that has served requests has a fault, and only a type that never ran gets its number from a deploy.
  const isNewWithoutPort =
    hasNoPort && !(await run.platform.apps.list(run)).some(({ id, structure }) => id === app && 'web' in structure);
  return {
    name: app,
    configNames: [
      ...configNames.filter((name) => changes?.values[name] === undefined),
      ...Object.entries(changes?.values ?? {}).flatMap(([name, value]) => (value === null ? [] : name)),
    ],
    hosts:
      settings?.isPrivate === true
        ? [internalHost(app)]
        : [...withoutWildcards(domains), `${app}.${cluster.domain ?? ''}`],
    hasDatabase: cluster.database?.databases.some(isAttached) === true,
    hasRedis: cluster.redis?.some(isAttached) === true,
    commands,
    isNewWithoutPort,
    releaseCommand: parseProcfile(procfile ?? '').has('release') ? undefined : commands.get('release'),
  };
}

/** It never rejects, because advice must not take the place of the deploy's own result. */
async function diagnoseApp(
  deploy: FailedDeploy,
  read: () => Promise<readonly string[]>,
  { isAnswering = false, hasNoPort = false, isReleaseCommand = false },
): Promise<Diagnosis | undefined> {
  // The advice names commands that only such a platform has.
  if (deploy.run.platform.databases === undefined) return undefined;
  try {
    const [lines, facts] = await Promise.all([read(), readAppFacts(deploy, hasNoPort)]);
    const app = { ...facts, isAnswering };
    const found = diagnose(lines, { app, isReleaseCommand });
    // Listing a large folder takes time, and its files only make advice more exact.
    if (found?.advice === undefined) return found;
    return diagnose(lines, { app: { ...app, ...(await readFileFacts(deploy).catch(() => ({}))) }, isReleaseCommand });
  } catch {
    return undefined;
  }
}

function adviceOf({ advice, fix }: Partial<Diagnosis> = {}): Advice | undefined {
  if (advice === undefined) return undefined;
  return fix === undefined ? { advice } : { advice, fix };
}

/**
 * The platform has explained the failure of a release command or of new processes without knowing the app. This replaces its
 * explanation, and keeps the agent's report, which is the error's `cause`. A failed build only gets the name of its Dockerfile.
 */
export async function adviseOnError(deploy: FailedDeploy, error: DeployFailure): Promise<DeployFailure> {
  const { source } = deploy;
  if (error.code === 'buildFailed' && source.kind === 'docker') {
    const dockerfile = `${path.basename(source.folder)}/${source.dockerfile ?? 'Dockerfile'}`;
    return DeployFailure.from(error, error.message, { dockerfile });
  }
  if (error.step !== 'releaseCommand' && error.step !== 'start') return error;
  const lines = lastLinesOf(error);
  const isReleaseCommand = error.step === 'releaseCommand';
  const found =
    error.diagnosis ??
    (await diagnoseApp(deploy, () => Promise.resolve(lines), { hasNoPort: error.hasNoPort, isReleaseCommand }));
  if (found === undefined) return error;
  const report = isReleaseCommand ? withQuote(messageOf(error.cause), lines, found) : messageOf(error.cause);
  const message = found.advice === undefined ? `${report} ${describeDiagnosis(found)}` : `${found.advice} ${report}`;
  return DeployFailure.from(error, message, { ...adviceOf(found), nextStep: found.nextStep });
}

/** For a release whose home page is an error. A cause that quotes the log is a warning, which a coding agent gets only as data. */
export async function adviseOnAnswer(
  deploy: FailedDeploy,
  { release, warnings = [] }: Released,
  { status, refusal = '' }: Visit,
): Promise<Advice | Pick<Released, 'warnings'> | undefined> {
  const read = async (): Promise<string[]> => {
    const log = parseLog(await deploy.run.platform.apps.readLogs(deploy.run, deploy.app, CAUSE_LINES));
    const own = log.filter(({ version, isOfFailedAttempt }) => version === release && isOfFailedAttempt !== true);
    return [...own.map(({ text }) => text), refusal];
  };
  const found = await diagnoseApp(deploy, read, { isAnswering: isGoodAnswer(status) });
  if (found === undefined || found.advice !== undefined) return adviceOf(found);
  // Without the values, the quote can't be shown.
  const config = await deploy.run.platform.apps.readConfig(deploy.run, deploy.app).catch(() => undefined);
  if (config === undefined) return undefined;
  const cause = hideInCause(found.cause, (text) => hideGivenValues(text, Object.entries(config), [deploy.app]));
  return { warnings: [...warnings, describeDiagnosis({ ...found, cause })] };
}
