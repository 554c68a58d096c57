/** All that the git user may ask of the agent, and the agent's answers. */
import * as v from 'valibot';
import { findAdvice } from '../../core/deploy/failureAdvice';
import { CAUSE_LINES } from '../../core/deploy/failureCause';
import { describeBadAnswer, describeRotation, isGoodAnswer, rotationOf } from '../../core/deploy/waitForAnswer';
import { internalAddress, internalHost } from '../../core/model/names';
import type { Visit } from '../../core/ports/apps';
import { Settings, STREAMS } from '../../protocol';
import { AppName } from '../../protocol/schemas';
import type { Agent } from '../apps/agent';
import { deployArchive } from '../apps/appStreams';
import { readLastLines } from '../apps/logs';
import { expectedPushes } from '../apps/pushedCommits';
import { waitForVisit } from '../apps/visit';
import { readState, settingsOf, type AppRecord, type State } from '../cluster/records';
import { patiently } from '../docker/api';
import { AgentError } from '../errors';
import { addressOf } from '../https/schedule';
import { defaultHost } from '../router/routes';
import type { Stream } from '../stream';
import { CommitId, PushHistory } from './history';

// What a push says when the app's output shows why it does not work.

const hostsOf = (state: State, { name, settings }: AppRecord): string[] =>
  settings?.isPrivate === true
    ? [internalHost(name)]
    : [state.domains.flatMap(({ app, domain }) => (app === name ? domain : [])), defaultHost(state, name) ?? []].flat();

const adviseOn = (state: State, app: AppRecord, lines: readonly string[], isAnswering = false): string | undefined =>
  findAdvice(lines.join('\n'), {
    app: app.name,
    hosts: hostsOf(state, app),
    isAnswering,
    configNames: app.configNames,
    hasDatabase: app.database?.url !== undefined,
    hasRedis: app.redis?.url !== undefined,
  })?.advice;

export function withAdvice(error: unknown, state: State, app: AppRecord): unknown {
  if (!(error instanceof AgentError) || !['unhealthy', 'releaseCommandFailed'].includes(error.code)) return error;
  const advice = adviseOn(state, app, error.lines ?? []);
  return advice === undefined ? error : new AgentError(error.code, `${error.message} ${advice}`, error.lines);
}

/** The lines to print after a release. There are none unless its first page is an error. */
async function adviseOnRelease(
  agent: Agent,
  state: State,
  app: AppRecord,
  { version, status, refusal }: Visit & { readonly version: number },
): Promise<string[]> {
  if (isGoodAnswer(status) && refusal === undefined) return [];
  const log = await readLastLines(agent, { app: app.name }, CAUSE_LINES);
  const lines = log.flatMap((line) => (line.version === version ? line.text : []));
  const advice = adviseOn(state, app, [...lines, refusal ?? ''], isGoodAnswer(status));
  return advice === undefined ? [] : [advice];
}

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

const { source, port, publicValues, appJson, uploads } = STREAMS.deployArchive.input.entries;

/** One line. Without `deploy` it only asks whether the push may begin; with it, the archive follows. */
export const PushRequest = v.object({
  app: AppName,
  fingerprint: v.pipe(v.string(), v.maxLength(100)),
  deploy: v.optional(v.object({ source, port, publicValues, appJson, uploads })),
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
  if (deploy === undefined) {
    const { configNames, database, redis, folder, settings = {} } = old;
    const has = { hasDatabase: database !== undefined, hasRedis: redis !== undefined, hasFolder: folder !== undefined };
    const unreleased = Object.keys(old.scale).length === 0 ? { configNames, settings, ...has } : undefined;
    const expected = expectedPushes(old).map(({ commit }) => commit);
    return { lines: [], expected, commands: old.settings?.commands, unreleased };
  }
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
  const named = { ...stream, by: `git key ${key.comment || fingerprint}` };
  const { version } = await deployArchive(agent, named, { app, ...deploy }, push).catch((error: unknown) => {
    throw withAdvice(error, state, old);
  });
  // The build has scrolled the first warning out of sight.
  warn();
  // The app is released: nothing may reject the push now.
  const current = await readState().catch(() => agent.view.known.state);
  const processes = current.apps.find(({ name }) => name === app)?.scale['web'] ?? 0;
  const rotation =
    'web' in old.scale ? undefined : rotationOf(processes, settingsOf(old).stickySessions, stickyLibrary);
  if (rotation !== undefined) stream.send({ event: 'output', text: describeRotation(rotation) });
  if (processes === 0) return { lines: describeRelease(current, app, version) };
  stream.send({ event: 'step', step: 'route', text: 'Waiting for the first answer' });
  const visit = await waitForVisit(agent, app);
  const advice = await adviseOnRelease(agent, current, old, { ...visit, version });
  return { lines: [...describeRelease(current, app, version, visit.status), ...advice] };
}
