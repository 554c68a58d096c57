/** What the deploy of one app does before and after the platform's own work. */
import { localAddressOf, localHttpsAddressOf, publicAddressOf } from '../../apps/appAddresses';
import { checkRelease } from '../../checks/checkRelease';
import { APP_FILE } from '../../model/apps/appFile';
import { refuse } from '../../model/apps/appRules';
import type { AppWarning } from '../../model/apps/checks';
import { DeployFailure } from '../../model/deploys/deployFailure';
import { invalidInput } from '../../model/errors';
import { currentBuild } from '../../model/deploys/keptPlan';
import { internalAddress } from '../../model/cluster/names';
import type { OperatorParts } from '../../operations/operatorParts';
import type { AppToDeploy, Deploy, DeployContext, FolderSource, KeptOrigin, Released } from '../../ports/apps';
import type { PlatformRun } from '../../ports/platform';
import type { FolderReader } from '../../ports/programs';
import { readDomain } from '../../ssh/readDomain';
import { untilDestroyed } from '../../steps/runningOperations';
import { adviseOnAnswer, adviseOnError, type FailedDeploy } from './adviseDeploy';
import { fromContext } from '../source/buildContext';
import { describeHomePage, isGoodAnswer, warnOfSilence } from './deployNotes';
import type { Advice } from '../diagnosis/rule';
import { withoutUnknownCause } from '../diagnosis/diagnose';
import { withMemberContext } from '../project/facts/memberContext';
import { completeOrigin, followOrigin, originOf, type FollowedOrigin } from '../source/origin';
import { waitForAnswer } from './waitForAnswer';
import { describeWindowsScripts, findWindowsScripts } from '../diagnosis/windowsScripts';
import { readCommit } from './readCommit';

/** It has `advice` if the app does not work and its output shows why. */
export interface Deployed extends Released, Partial<Advice> {
  readonly app: string;
  readonly address: string;
  /** False: the app's home page answers with 5xx, or did not answer within two minutes or until the user ended the wait. */
  readonly isAnswering: boolean;
  /** The status of that page, if it is 5xx. */
  readonly errorStatus?: number;
  /** Whole sentences, if that page is 404 or leads to another address. */
  readonly firstPage?: string;
  /** The app's health path, if that answers and its home page is 404. Links for the user end with it. */
  readonly answersAt?: string;
  /** On this computer: where browsers should open the app, if that is not `address`. */
  readonly browserAddress?: string;
  /** Whole sentences, if `address` begins with `http://` although the app's logins may need HTTPS. */
  readonly httpsNote?: string;
  /** Comes with `httpsNote` if HTTPS is on, and only the certificate is missing. */
  readonly needsCertificate?: boolean;
  /** What the checks have found in the new release so far. `warnings` has their texts too. */
  readonly findings?: readonly AppWarning[];
}

export interface AppDeploy {
  readonly deploy: Deploy;
  /** Adds what the app's output and its files say about the cause. */
  readonly explain: (error: DeployFailure) => Promise<DeployFailure>;
  /** Waits for the app's first answer. */
  readonly finish: (released: Released) => Promise<Deployed>;
}

/** Only an app of which nothing is recorded gets what the caller says. */
async function buildAsBefore(
  folders: FolderReader,
  source: FolderSource,
  { origin, planned }: KeptOrigin,
): Promise<FollowedOrigin> {
  return (planned ?? origin) === undefined
    ? { source, origin: await originOf(folders, source) }
    : await followOrigin(folders, source, currentBuild(planned, origin));
}

/** @throws ClusterError invalidInput if the app would be built from something that the caller has not named */
async function settleOrigin(
  kept: KeptOrigin | undefined,
  folders: FolderReader,
  { app, source, planned }: AppToDeploy,
  context: DeployContext,
) {
  if (source.kind !== 'docker' || context.isSample === true) return { source };
  if (kept === undefined) return { source: await withMemberContext(folders, source) };
  const found: FollowedOrigin =
    planned?.build === undefined ? await buildAsBefore(folders, source, kept) : { source, origin: planned.build };
  const { change } = found;
  if (change?.isLost === true)
    throw invalidInput(
      `${app} is built from ${change.from}, which this folder lacks, so nothing was deployed. Bring that back, name another Dockerfile with "dockerfile", or run Write ${APP_FILE} and correct the build there.`,
    );
  const sent = await withMemberContext(folders, found.source);
  return {
    source: sent,
    origin: await completeOrigin(folders, found.origin, sent, kept.origin),
    warning: change && `${app} was built from ${change.from}, and is now built from ${change.to}.`,
  };
}

export async function beginDeploy(
  parts: OperatorParts,
  run: PlatformRun,
  wanted: AppToDeploy,
  context: DeployContext,
): Promise<AppDeploy> {
  const { deployTools: tools, readOpenSshKey, observer } = parts.deps;
  const { app } = wanted;
  refuse(run.platform.apps.rules.appNameProblem(app));
  const kept = await run.platform.deployer.readOrigin?.(run, app);
  const { source: given, origin, warning } = await settleOrigin(kept, tools.folders, wanted, context);
  const source = await fromContext(tools.folders, given);
  const folders = tools.folders.withDockerfile(source.kind === 'docker' ? source.dockerfile : undefined);
  const facts = {
    run,
    readCluster: () => parts.snapshotOf(run.clusterId),
    app,
    source: given,
    folders: tools.folders,
    changes: wanted.changes,
  };
  const { commit, replacesImage } = await readCommit(tools, given, kept ?? {}, run.signal);
  return {
    deploy: {
      ...tools,
      ...wanted,
      folders,
      readOpenSsh: readOpenSshKey,
      source,
      origin,
      commit,
      replacesImage,
      context,
    },
    async explain(error) {
      const advised = await adviseOnError(facts, error);
      if (advised.advice !== undefined || source.kind !== 'docker') return advised;
      return await withWindowsScripts(advised, folders, source.folder, facts);
    },
    async finish(released) {
      // Otherwise the tree would list the new processes as missing until its next poll.
      observer.refresh(run.clusterId).catch(() => undefined);
      parts.changed();
      const deployed = await findAnswer(facts, released, context);
      const findings = await checkRelease(run, app, context);
      const warnings = [warning ?? [], deployed.warnings ?? [], findings.map(({ text }) => text)].flat();
      return { ...deployed, ...(warnings.length > 0 && { warnings }), ...(findings.length > 0 && { findings }) };
    },
  };
}

async function withWindowsScripts(
  error: DeployFailure,
  folders: FolderReader,
  folder: string,
  { run, app }: FailedDeploy,
): Promise<DeployFailure> {
  if (!['buildFailed', 'unitFailed', 'commandFailed'].includes(error.code)) return error;
  // These have a known cause.
  if (error.remedy !== 'showLog' || error.needsDebian) return error;
  const sent = (await folders.pack(folder, run.signal).catch(() => undefined))?.names ?? [];
  const details = await run.platform.apps.readDetails(run, app).catch(() => undefined);
  const names = await findWindowsScripts(folders, folder, sent, details?.settings?.commands);
  if (names.length === 0) return error;
  const cause = describeWindowsScripts(names);
  const report = withoutUnknownCause(error.message);
  // A build may have failed before it came to the script.
  const message = error.code === 'buildFailed' ? `${report} ${cause}` : `${cause} ${report}`;
  return DeployFailure.from(error, message, { windowsScripts: { folder, names } });
}

/** The app is released: a cancel ends only the wait for its first answer. */
async function findAnswer(facts: FailedDeploy, released: Released, context: DeployContext): Promise<Deployed> {
  const { run, app } = facts;
  const host = `${app}.${(await readDomain(untilDestroyed(run))) ?? run.journal.data.domain ?? ''}`;
  const isServed = released.isScaledToZero !== true && released.hasOnlyWorkers !== true;
  if (isServed) context.report('Waiting for the first answer', 0.9);
  const { deployer } = run.platform;
  const visit = isServed ? await waitForAnswer(run, host, deployer.visit?.bind(deployer, run, app)) : {};
  const { status, refusal, answersAt } = visit;
  const httpsAddress =
    visit.needsHttps === true ? await localHttpsAddressOf(run, app).catch(() => undefined) : undefined;
  const firstPage = released.isPrivate === true ? undefined : describeHomePage(visit, httpsAddress);
  const isAnswering = isGoodAnswer(status);
  // The app may have changed during the wait.
  if (!isAnswering) run.replies?.clear();
  const warnings = [...(released.warnings ?? []), ...warnOfSilence(visit)];
  const warned = { ...released, ...(warnings.length > 0 && { warnings }) };
  const mayShowCause = isServed && (!isAnswering || refusal !== undefined);
  return {
    app,
    address:
      released.isPrivate === true
        ? internalAddress(app)
        : (localAddressOf(run, app) ?? (await publicAddressOf(run, app, host))),
    isAnswering,
    ...(!isAnswering && status !== undefined && { errorStatus: status }),
    ...(firstPage !== undefined && { firstPage }),
    ...(answersAt !== undefined && { answersAt }),
    ...warned,
    ...(mayShowCause && (await adviseOnAnswer(facts, warned, { status, refusal }))),
  };
}
