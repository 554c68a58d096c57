import { recordForRollBack, settingsForRollBack } from '../../core/deploy/file/changes';
import { liveValue } from '../../core/deploy/file/fields';
import { isOverridden } from '../../core/deploy/file/owner';
import { describeKept } from '../../core/model/deploys/rollBack';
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
import { withoutReplacedVariables } from './variables/databaseVariables';
import { otherAppsOf } from './releases/keptPlans';
import { warnOfReplacedRedis } from './variables/redisVariable';
import { runsInRollBack } from './changes/releaseCommand';
import { listFileSecrets, withRelease, warnOfTypes } from './releases/releases';

async function readEarlier(app: AppRecord, wanted: number): Promise<ReleaseData> {
  const release = app.releases.find(({ version }) => version === wanted);
  if (release?.tag !== undefined) return await readRelease(release);
  const usable = app.releases.flatMap(({ version, tag }) => (tag === undefined ? [] : `v${version}`));
  const advice = usable.length === 0 ? 'Deploy it first.' : `Choose one of ${joinNames(usable)}.`;
  throw new AgentError('notFound', `${app.name} has no image for v${wanted}. ${advice}`);
}

/** `earlier`, with these variables as they are in `now`. No limit applies, because a rollback is never refused for its variables. */
function keeping(earlier: ReleaseData, now: ReleaseData, names: readonly string[]): ReleaseData {
  const config = Object.fromEntries([
    ...Object.entries(earlier.config).filter(([name]) => !names.includes(name)),
    ...Object.entries(now.config).filter(([name]) => names.includes(name)),
  ]);
  const templates = Object.keys(config).filter((name) =>
    (names.includes(name) ? now : earlier).templates?.includes(name),
  );
  return { config, build: earlier.build, ...(templates.length > 0 && { templates }) };
}

const listDiffering = (a: ReleaseData, b: ReleaseData): string[] =>
  Object.keys({ ...a.config, ...b.config })
    .filter((name) => liveValue(a.config, name) !== liveValue(b.config, name))
    .sort();

const isSetByHand = ({ config, build }: ReleaseData, name: string): boolean =>
  isOverridden({ config, record: build?.record }, name);

/**
 * The earlier release as it runs again. It keeps the secrets that a deis.jsonc has added since, because the app's data may need them.
 * Going back more than one release could bring back a leaked secret, so what someone has set or removed by hand is `kept` too.
 */
function planRollBack(app: AppRecord, now: ReleaseData, stored: ReleaseData, request: Input<'previewRollBack'>) {
  const current = withoutReplacedVariables(app, now);
  const earlier = withoutReplacedVariables(app, stored);
  const formerSecrets = listFileSecrets(now);
  const added = (formerSecrets ?? []).filter((name) => !Object.hasOwn(earlier.config, name));
  const restoresAll = request.restoreVariables === true || request.version === app.releases[1]?.version;
  // Only a user removes a variable that a user has set.
  const isKept = (name: string): boolean =>
    isSetByHand(current, name) || (!Object.hasOwn(current.config, name) && isSetByHand(earlier, name));
  const kept = restoresAll
    ? []
    : listDiffering(current, earlier).filter((name) => !added.includes(name) && isKept(name));
  const mixed = keeping(earlier, current, [...added, ...kept]);
  const record = recordForRollBack(now.build?.record, mixed.build?.record, kept);
  const data: ReleaseData = { ...mixed, build: mixed.build && { ...mixed.build, record, formerSecrets } };
  return { current, data, kept };
}

export async function rollBack(agent: Agent, stream: Stream, input: Input<'rollBack'>): Promise<Result<'rollBack'>> {
  // A rollback that would be refused must not stop a build.
  await readEarlier(await readApp(input.app), input.version);
  return await changeApp(agent, stream, { ...input, what: 'rollback' }, async ({ id, old, data: now }) => {
    const stored = await readEarlier(old, input.version);
    for (const text of warnOfReplacedRedis(old, stored)) stream.send({ event: 'warning', text });
    const { data, kept } = planRollBack(old, now, stored, input);
    const settings = settingsForRollBack(settingsOf(old), now.build?.record, data.build?.record);
    const app = withRelease(withChanges(old, { settings }), id, rollBackSummary(input.version), data);
    for (const text of [...describeKept(kept), ...warnOfTypes(old.scale, app.scale), ...warnOfLostJobs(old, app)])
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

export async function previewRollBack(input: Input<'previewRollBack'>): Promise<Result<'previewRollBack'>> {
  const { app: name, version } = input;
  const app = await readApp(name);
  const others = otherAppsOf(await readState(), name);
  const now = await readRelease(app.releases[0]);
  const { current, data: then, kept } = planRollBack(app, now, await readEarlier(app, version), input);
  const values = describeDifferences('Variables', current.config, then.config);
  const changes = [
    `${now.build?.tag === then.build?.tag ? 'The image stays the same' : `The image of v${version} runs again`}, and all processes restart.`,
    ...(values.length === 0 ? ['No variable changes.'] : values),
    ...describeDifferences('Process types', now.build?.commands, then.build?.commands),
    ...describeDifferences('Scheduled jobs', jobsIn(now), jobsIn(then)),
    'The database stays as it is, and no migration is undone.',
    ...describeReleaseCommand(app, then.build),
    ...(others.length === 0 ? [] : [`The folder's other apps are not rolled back: ${joinNames(others, Infinity)}.`]),
  ];
  if (app.change?.isBuilding === true) changes.push('The deploy that is being built is stopped.');
  return { changes, variables: { changed: listDiffering(current, then), kept } };
}
