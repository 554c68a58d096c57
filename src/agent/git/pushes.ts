/** All that the git user may ask of the agent, and the agent's answers. */
import * as v from 'valibot';
import { describeBadAnswer, describeRotation, isGoodAnswer, rotationOf } from '../../core/deploy/release/deployNotes';
import { unchecked, withoutDismissed } from '../../core/model/checks';
import { internalAddress } from '../../core/model/names';
import { Settings, STREAMS } from '../../protocol';
import { AppName } from '../../protocol/schemas';
import type { Agent } from '../apps/agent';
import { deploy as deployArchive } from '../apps/deploy';
import { expectedPushes } from '../apps/pushedCommits';
import { waitForVisit } from '../apps/visit';
import { checkApp } from '../checks/checkApps';
import { readRelease, readState, settingsOf, type AppRecord, type State } from '../cluster/records';
import { patiently } from '../docker/api';
import { AgentError } from '../errors';
import { addressOf } from '../https/schedule';
import { defaultHost } from '../router/routes';
import type { Stream } from '../stream';
import { CommitId, PushHistory } from './history';
import { withAdvice, adviseOnRelease } from './pushAdvice';
import { KeptPlanSchema } from '../../protocol/deploy/keptPlan';
import { keyOf } from '../../core/deploy/merge/fields';
import { LastApplied } from '../../core/deploy/merge/lastApplied';
import { plannedApp } from '../../core/model/keptPlan';
import { findPlan, otherAppsOf } from '../apps/keptPlans';
import { fallBackTo } from '../system/unexpected';
import { lossOf } from '../../core/model/diskLoss';
import { warningsOf } from '../checks/warnings';

/**
 * Each push goes into an empty repository, so git itself never refuses a stale branch. Returns the warning for such a push.
 * @throws AgentError invalidInput if the app's settings refuse it
 */
export function checkPush(app: AppRecord, { ancestors, isShallow, isForced }: PushHistory): string | undefined {
  const missing = expectedPushes(app).find(({ commit }) => !ancestors.includes(commit));
  // A shallow clone can't show what its commit is based on.
  if (missing === undefined || isShallow) return undefined;
  const lacks = `This push does not contain commit ${missing.commit.slice(0, 7)}, which was pushed as v${missing.version}.`;
  const current = `v${app.releases[0]?.version ?? missing.version}`;
  if (settingsOf(app).refuseStalePushes && !isForced)
    throw new AgentError(
      'invalidInput',
      `${lacks} Pull that commit from your shared repository, then push again. To replace ${current} of ${app.name} anyway, repeat the same command with -o force (the cluster can't see --force).`,
    );
  return `${lacks} It replaces ${current} of ${app.name}. To undo that, run Roll Back App in VS Code and choose ${current}.`;
}

const { source, port, publicValues, appJson, uploads, schemaHash, origin } = STREAMS.deployArchive.input.entries;

/** One line. Without `deploy` it only asks whether the push may begin; with it, the archive follows. */
export const PushRequest = v.object({
  app: AppName,
  fingerprint: v.pipe(v.string(), v.maxLength(100)),
  deploy: v.optional(v.object({ source, port, publicValues, appJson, uploads, schemaHash, origin })),
  history: v.optional(PushHistory),
  stickyLibrary: v.optional(v.pipe(v.string(), v.maxLength(100))),
});
export type PushRequest = v.InferOutput<typeof PushRequest>;

/** `lines` end the push. A request without `deploy` gets the commits that the push is `expected` to contain. */
export const PushResult = v.object({
  lines: v.array(v.string()),
  expected: v.optional(v.array(CommitId)),
  /** Those of the app's settings. */
  commands: v.optional(v.array(v.string())),
  plan: v.optional(KeptPlanSchema),
  /** What the files are compared with. `config` has the text of only those values that a plan has copied. */
  running: v.optional(
    v.object({
      origin,
      port,
      config: v.record(v.string(), v.string()),
      settings: Settings,
      hasDatabase: v.boolean(),
      hasRedis: v.boolean(),
      /** The folder's other apps. */
      others: v.array(v.string()),
    }),
  ),
  /** What an app without a release has. */
  unreleased: v.optional(
    v.object({
      configNames: v.array(v.string()),
      hasDatabase: v.boolean(),
      hasRedis: v.boolean(),
      hasFolder: v.boolean(),
      settings: Settings,
    }),
  ),
});
export type PushResult = v.InferOutput<typeof PushResult>;

/** Waits out an election, unless too few nodes are reachable to hold one. */
async function readCurrentState({ view, peers }: Agent, stream: Stream): Promise<State> {
  if (!view.hasQuorum && peers.hasAskedAll && 2 * peers.living.length <= view.known.members.length) {
    const reached = `This node reaches ${peers.living.length} of ${view.known.members.length} nodes`;
    throw new AgentError(
      'noQuorum',
      `${reached}, which is not a majority. Power on the others, or push to another node.`,
    );
  }
  const notice = setTimeout(() => stream.send({ event: 'step', step: 'upload', text: 'Waiting for a leader' }), 2_000);
  return await patiently(() => readState(5_000), stream.signal).finally(() => clearTimeout(notice));
}

/** `status` is that of the app's first page. */
export function describeRelease(state: State, app: string, version: number, status?: number): string[] {
  const { scale = {}, settings } = state.apps.find(({ name }) => name === app) ?? {};
  const released = `Released v${version} of ${app}`;
  if (scale['web'] === undefined) return [`${released}. It has no web process, so it has no address.`];
  const port = state.git?.appPort === undefined ? '' : `:${state.git.appPort}`;
  const hosts = [state.domains.flatMap((own) => (own.app === app ? own.domain : [])), defaultHost(state, app) ?? []];
  const answer = isGoodAnswer(status) ? '.' : `, but it ${describeBadAnswer(status)}. Run Show App Logs.`;
  return [
    scale['web'] === 0 ? `${released}. It is scaled to 0: run Scale App to start it.` : released + answer,
    ...(settings?.isPrivate === true
      ? [`The app is private. Other apps reach it at ${internalAddress(app)}`]
      : hosts.flat().map((host) => addressOf(state, host).replace(/^http:.*/, `$&${port}`))),
  ];
}

/** What the hook needs before it packs the commit. */
async function describeApp(state: State, app: AppRecord): Promise<PushResult> {
  const { name, configNames, database, redis, folder, settings = {} } = app;
  const has = { hasDatabase: database !== undefined, hasRedis: redis !== undefined, hasFolder: folder !== undefined };
  const unreleased = Object.keys(app.scale).length === 0 ? { configNames, settings, ...has } : undefined;
  const plan = findPlan(state, name);
  const hashes = plannedApp(plan, name)?.hashes ?? {};
  const { config, build } = await patiently(() => readRelease(app.releases[0]));
  const copied = Object.entries(config).map(([key, value]) => {
    const isCopied = LastApplied.read(hashes, keyOf({ kind: 'value', name: key })).hasApplied(value);
    return [key, isCopied ? value : ''] as const;
  });
  const others = otherAppsOf(state, name);
  return {
    lines: [],
    expected: expectedPushes(app).map(({ commit }) => commit),
    commands: settings.commands,
    plan,
    running: { origin: build?.origin, port: build?.port, config: Object.fromEntries(copied), settings, ...has, others },
    unreleased,
  };
}

export async function handlePush(
  agent: Agent,
  stream: Stream,
  { app, fingerprint, deploy, history, stickyLibrary }: PushRequest,
): Promise<PushResult> {
  const state = await readCurrentState(agent, stream);
  // The sshd of a node that has just returned may still know a removed key, and a connection outlives its key.
  const key = state.git?.keys.find((each) => each.fingerprint === fingerprint);
  if (key === undefined)
    throw new AgentError('notFound', 'Your key was removed from the cluster. Run Add Git Key to push again.');
  const old = state.apps.find(({ name }) => name === app);
  if (old === undefined)
    throw new AgentError('notFound', `There is no app named ${app}. Check the remote's address, or run Create App.`);
  if (deploy === undefined) return await describeApp(state, old);
  let warning: string | undefined;
  const warn = (): void => {
    if (warning !== undefined) stream.send({ event: 'warning', text: warning });
  };
  const push = history && {
    commit: history.commit,
    check(locked: AppRecord): void {
      warning = checkPush(locked, history);
      warn();
    },
  };
  const beforeRelease = async (): Promise<void> => {
    const failed = [...warningsOf(old), unchecked('the cluster did not answer')];
    const loss = lossOf(
      app,
      'deploy',
      await checkApp(agent, { app, moment: 'beforeDeploy' }).catch(fallBackTo(failed)),
    );
    if (loss !== undefined) stream.send({ event: 'warning', text: loss.text });
  };
  const named = { ...stream, by: `git key ${key.comment || fingerprint}` };
  const { version } = await deployArchive(agent, named, { app, ...deploy }, { ...push, beforeRelease }).catch(
    (error: unknown) => {
      throw withAdvice(error, state, old);
    },
  );
  // The build has scrolled the first warning out of sight.
  warn();
  // The app is released: nothing may reject the push now.
  const current = await readState().catch(fallBackTo(agent.view.known.state));
  const processes = current.apps.find(({ name }) => name === app)?.scale['web'] ?? 0;
  const rotation =
    'web' in old.scale ? undefined : rotationOf(processes, settingsOf(old).stickySessions, stickyLibrary);
  if (rotation !== undefined) stream.send({ event: 'output', text: describeRotation(rotation) });
  const check = async (): Promise<string[]> => {
    const found = await checkApp(agent, { app, moment: 'afterDeploy' }).catch(fallBackTo([]));
    return withoutDismissed(found).map(({ text }) => `Warning: ${text}`);
  };
  if (processes === 0) return { lines: [...describeRelease(current, app, version), ...(await check())] };
  stream.send({ event: 'step', step: 'route', text: 'Waiting for the first answer' });
  const visit = await waitForVisit(agent, app);
  const advice = await adviseOnRelease(agent, current, old, { ...visit, version });
  return { lines: [...describeRelease(current, app, version, visit.status), ...advice, ...(await check())] };
}
