/** A push builds and releases one app under one lock. */
import type { ArchiveInput } from '../../../protocol';
import { warnOfMissingBackups } from './missingBackups';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { AgentError } from '../../errors';
import { announceJob, jobsOf, warnOfLostJobs } from '../../jobs/definitions/describeJobs';
import { warnOfPaused } from './pausedApps';
import type { Stream } from '../../stream';
import type { Agent } from '../agent';
import { buildRelease } from './buildRelease';
import { changeApp, type Change } from '../changes/change';
import { warnOfUploads, warnOfVolumes } from '../containers/folderMount';
import { otherAppsOf, readPlannedApp, refuseOutsider } from '../releases/keptPlans';
import { runningCommit } from '../releases/pushedCommits';
import { warnOfTypes, withRelease } from '../releases/releases';
import { describeCommit, type History } from '../../../core/model/deploys/commit';
import { joinNames } from '../../../core/model/format';
import type { AppChanges } from '../../../core/ports/apps';
import { asIfChanged } from '../changes/appChanges';
import { withVariables } from '../variables/databaseVariables';
import { refuseAhead } from '../changes/gate';
import { proposeDeploy } from '../changes/proposals';

interface Push {
  /** Runs once the app is locked, so that no other push can come between. False leaves the app as it is. */
  readonly mayBegin: (app: AppRecord) => boolean;
  /** What goes live together with the code. It may refuse the push before its build. */
  readonly findChanges: (change: Change) => Promise<AppChanges> | undefined;
  readonly history: History;
}

interface Deployed extends Pick<ArchiveInput, 'source' | 'counts' | 'uploads'> {
  readonly commit?: string | undefined;
  /** The summary of the variables that change with the image. */
  readonly values?: string | undefined;
}

const describeSource = ({ build }: ReleaseData): string =>
  build?.commit === undefined ? 'folder' : describeCommit(build.commit);

/** The record of an app once `data` is deployed. It sends the warnings about that. */
export function withDeploy(
  stream: Stream,
  { id, old }: Pick<Change, 'id' | 'old'>,
  data: ReleaseData,
  { source = describeSource(data), counts, uploads, commit, values }: Deployed,
): AppRecord {
  const summary = values === undefined ? `Deploy ${source}` : `Deploy ${source}; ${values}`;
  const before = { ...old, prepared: undefined, formerScale: { ...counts, ...old.formerScale } };
  const app = withRelease(before, id, summary, data, commit);
  for (const text of [
    ...warnOfTypes(old.scale, app.scale),
    ...warnOfLostJobs(old, app),
    ...warnOfVolumes(app, data.build?.volumes),
    ...warnOfUploads(app, uploads),
  ])
    stream.send({ event: 'warning', text });
  return app;
}

export function announceJobs(stream: Stream, app: AppRecord): void {
  for (const job of jobsOf(app)) stream.send({ event: 'output', text: announceJob(job, Date.now()) });
}

/** Call it once for each deploy, with the records of the apps that it has released. */
export function announcePauses({ view }: Agent, stream: Stream, released: readonly AppRecord[]): void {
  const others = view.known.state.apps.filter(({ name }) => released.every((app) => app.name !== name));
  for (const text of warnOfPaused(
    { apps: [...released, ...others] },
    released.map(({ name }) => name),
  ))
    stream.send({ event: 'warning', text });
}

/** Each app of a site has a push of its own, so a release that does not start may leave the site with two versions of its code. */
function withReleasedApps({ view }: Agent, { app, commit }: ArchiveInput, error: unknown): unknown {
  if (!(error instanceof AgentError) || error.code !== 'unhealthy' || commit === undefined) return error;
  const { state } = view.known;
  const others = otherAppsOf(state, app);
  const ahead = state.apps.filter((each) => others.includes(each.name) && runningCommit(each)?.id === commit.id);
  if (ahead.length === 0) return error;
  const names = joinNames(
    ahead.map(({ name }) => name),
    Infinity,
  );
  return error.withMessage(`${error.message} This commit is already released for ${names}.`);
}

export async function deployPush(
  agent: Agent,
  stream: Stream,
  input: ArchiveInput,
  push: Push,
): Promise<{ version: number }> {
  let app: AppRecord | undefined;
  const released = await changeApp(agent, stream, { ...input, what: 'deploy', isBuilding: true }, async (change) => {
    if (!push.mayBegin(change.old)) return undefined;
    const planned = await readPlannedApp(input.app);
    const changes = await push.findChanges(change);
    await refuseOutsider(change.old, changes?.record?.site, push.history.isSubtree);
    const changed = changes === undefined ? change : asIfChanged(change, changes);
    const deploy = { commit: { from: 'push', history: push.history }, tables: input.tables } as const;
    await refuseAhead(agent, stream, [proposeDeploy(change, changes, deploy)]);
    const built = await buildRelease(agent, stream, input, changed, { planned, record: changes?.record });
    await change.edit((record) => ({ ...record, change: record.change && { ...record.change, isBuilding: false } }));
    const { data } = built;
    const old = { ...changed.old, base: built.base };
    const values = changes && withVariables(change.data, changes.values)?.summary;
    app = withDeploy(stream, { ...change, old }, data, { ...input, values, commit: input.commit?.id });
    const proposal = proposeDeploy(change, changes, { ...deploy, build: data.build });
    return { app, data, tables: input.tables, proposal };
  }).catch((error: unknown) => {
    throw withReleasedApps(agent, input, error);
  });
  if (app === undefined) return released;
  announceJobs(stream, app);
  announcePauses(agent, stream, [app]);
  await warnOfMissingBackups(agent, stream, app);
  return released;
}
