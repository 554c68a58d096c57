import { recordForRollBack, settingsForRollBack } from '../../core/deploy/file/changes';
import { joinNames } from '../../core/model/format';
import { type Input, type Result, rollBackSummary } from '../../protocol';
import { type AppRecord, readApp, settingsOf } from '../cluster/appRecord';
import { type ReleaseData, readRelease, type Build } from '../cluster/releaseRecord';
import { readState } from '../cluster/state';
import { AgentError } from '../errors';
import { warnOfLostJobs } from '../jobs/definitions/describeJobs';
import type { Stream } from '../stream';
import type { Agent } from './agent';
import { withChanges } from './changes/appChanges';
import { changeApp } from './changes/change';
import { withoutReplacedValues, withValues } from './values/databaseValues';
import { otherAppsOf } from './releases/keptPlans';
import { warnOfReplacedRedis } from './values/redisValue';
import { runsInRollBack } from './changes/releaseCommand';
import { listFileSecrets, withRelease, warnOfTypes } from './releases/releases';

export async function readEarlier(app: AppRecord, wanted: number): Promise<ReleaseData> {
  const release = app.releases.find(({ version }) => version === wanted);
  if (release?.tag !== undefined) return await readRelease(release);
  const usable = app.releases.flatMap(({ version, tag }) => (tag === undefined ? [] : `v${version}`));
  const advice = usable.length === 0 ? 'Deploy it first.' : `Choose one of ${joinNames(usable)}.`;
  throw new AgentError('notFound', `${app.name} has no image for v${wanted}. ${advice}`);
}

/** The earlier release as it runs again. It keeps the secrets that a deis.jsonc has added since, because the app's data may need them. */
export function dataForRollBack(app: AppRecord, now: ReleaseData, stored: ReleaseData): ReleaseData {
  const earlier = withoutReplacedValues(app, stored);
  const formerSecrets = listFileSecrets(now);
  const added = (formerSecrets ?? []).flatMap((name) =>
    Object.hasOwn(earlier.config, name) ? [] : [[name, now.config[name] ?? null] as const],
  );
  const data = withValues(earlier, Object.fromEntries(added))?.data ?? earlier;
  const record = recordForRollBack(now.build?.record, data.build?.record);
  return { ...data, build: data.build && { ...data.build, record, formerSecrets } };
}

export async function rollBack(agent: Agent, stream: Stream, input: Input<'rollBack'>): Promise<Result<'rollBack'>> {
  // A rollback that would be refused must not stop a build.
  await readEarlier(await readApp(input.app), input.version);
  return await changeApp(agent, stream, { ...input, what: 'rollback' }, async ({ id, old, data: now }) => {
    const stored = await readEarlier(old, input.version);
    for (const text of warnOfReplacedRedis(old, stored)) stream.send({ event: 'warning', text });
    const data = dataForRollBack(old, now, stored);
    const settings = settingsForRollBack(settingsOf(old), now.build?.record, data.build?.record);
    const app = withRelease(withChanges(old, { settings }), id, rollBackSummary(input.version), data);
    for (const text of [...warnOfTypes(old.scale, app.scale), ...warnOfLostJobs(old, app)])
      stream.send({ event: 'warning', text });
    return { app, data, skipsReleaseCommand: input.skipReleaseCommand };
  });
}

function describeDifferences(things: string, current: object = {}, earlier: object = {}): string[] {
  const now = new Map<string, unknown>(Object.entries(current));
  const then = new Map<string, unknown>(Object.entries(earlier));
  const sentence = (effect: string, names: readonly string[]): string[] =>
    names.length === 0 ? [] : [`${things} that ${effect}: ${joinNames(names.toSorted(), Infinity)}.`];
  return [
    ...sentence(
      'change back',
      [...now.keys()].filter((name) => then.has(name) && then.get(name) !== now.get(name)),
    ),
    ...sentence(
      'are removed',
      [...now.keys()].filter((name) => !then.has(name)),
    ),
    ...sentence(
      'return',
      [...then.keys()].filter((name) => !now.has(name)),
    ),
  ];
}

const jobsIn = ({ build }: ReleaseData): object =>
  Object.fromEntries(build?.cron?.map((job) => [job.name, JSON.stringify(job)]) ?? []);

function describeReleaseCommand(app: AppRecord, build: Build | undefined): string[] {
  if (build?.releaseCommand === undefined) return [];
  return runsInRollBack(app, build)
    ? ["Only that release's own release command, which runs first, can change the database."]
    : ['The release command does not run.'];
}

export async function previewRollBack({
  app: name,
  version,
}: Input<'previewRollBack'>): Promise<Result<'previewRollBack'>> {
  const app = await readApp(name);
  const others = otherAppsOf(await readState(), name);
  const now = await readRelease(app.releases[0]);
  const then = dataForRollBack(app, now, await readEarlier(app, version));
  const values = describeDifferences('Values', now.config, then.config);
  const changes = [
    `${now.build?.tag === then.build?.tag ? 'The image stays the same' : `The image of v${version} runs again`}, and all processes restart.`,
    ...(values.length === 0 ? ['No value changes.'] : values),
    ...describeDifferences('Process types', now.build?.commands, then.build?.commands),
    ...describeDifferences('Scheduled jobs', jobsIn(now), jobsIn(then)),
    'The database stays as it is, and no migration is undone.',
    ...describeReleaseCommand(app, then.build),
    ...(others.length === 0 ? [] : [`The folder's other apps are not rolled back: ${joinNames(others, Infinity)}.`]),
  ];
  if (app.change?.isBuilding === true) changes.push('The deploy that is being built is stopped.');
  return { changes };
}
