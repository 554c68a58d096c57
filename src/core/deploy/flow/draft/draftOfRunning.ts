/** Drafts the deis.jsonc of apps that run. */
import path from 'node:path';
import { APP_FILE, ifSaved } from '../../../model/apps/appFile';
import { refuse } from '../../../model/apps/appRules';
import { ClusterError } from '../../../model/errors';
import { currentBuild, plannedApp, type KeptPlan } from '../../../model/deploys/keptPlan';
import { describeOrigin, seenFrom } from '../../../model/deploys/origin';
import type { ClusterSnapshot } from '../../../model/cluster/snapshot';
import { parseProcfile } from '../../../parse/procfile';
import type { FolderReader } from '../../../ports/programs';
import { readPorts } from '../../dockerfile/exposedPorts';
import { withStage } from '../../dockerfile/stages';
import { appNameOf } from '../../file/appFile';
import { numbersOf } from '../../file/changes';
import { printDraft } from '../../file/draft';
import { STORES } from '../../file/references';
import type { AppKeys } from '../../file/schema';
import { findRecordedInit, hadFile } from '../../file/withoutFile';
import { draftFromRunning, type RunningPart } from './fromRunning';
import { withUnapplied } from './unapplied';
import { canBuild, readDockerfile } from '../../source/origin';
import { NO_APP, readAddresses, readRunning, type RunningApp } from '../file/readDeclared';
import { findComposeBuild } from '../code/recordedBuild';
import type { Flow } from '../shared/flow';
import { recallPlan } from '../shared/keptPlans';

/** What the project's committed files ask for. Undefined if they can't be read. */
async function readGuess({ planner }: Flow, folder: string, subfolders: readonly string[] | undefined) {
  try {
    return (await planner.draftFolder(folder, { subfolders })).apps;
  } catch (error) {
    if (ClusterError.is(error, 'invalidInput')) return undefined;
    throw error;
  }
}

interface Drafting {
  readonly folders: FolderReader;
  readonly folder: string;
  readonly kept: KeptPlan | undefined;
  readonly name: string;
  readonly key: string;
  readonly live: RunningApp;
  readonly guess: AppKeys | undefined;
}

const withoutTag = (image = ''): string => image.replace(/(?::[^:/@]+)?(?:@.*)?$/, '');

/** An image that the committed Compose file does not name may come from `.env`, so the user has to fill it in. */
function draftImage({ kept, key, live, guess }: Drafting): { keys: AppKeys; warning: string | undefined } {
  const { image = guess?.image, port = guess?.port, record } = live;
  const isFromCompose = kept?.usesCompose === true && !hadFile({ kept, record });
  if (image !== undefined && (!isFromCompose || withoutTag(image) === withoutTag(guess?.image)))
    return { keys: { image, port }, warning: undefined };
  const warning = `No committed file names the image that "${key}" runs. Write it into "image" before you deploy.`;
  return { keys: { image: '', port }, warning };
}

/** A build that is gone is written as it was recorded, for the user to correct. @throws ClusterError invalidInput */
async function draftBuild(flow: Flow, drafting: Drafting): Promise<{ keys: AppKeys; warning: string | undefined }> {
  const { folders, folder, kept, name, key, live, guess } = drafting;
  const planned = plannedApp(kept, name);
  const origin = currentBuild(planned, live.origin);
  if (origin === undefined && (planned ?? live.image) !== undefined) return draftImage(drafting);
  const ofCompose = (origin ?? kept) === undefined ? (await findComposeBuild(flow, folder))?.other : undefined;
  const recorded: NonNullable<typeof origin> = origin ?? ofCompose ?? { place: '', dockerfile: 'Dockerfile' };
  const seen = seenFrom(recorded, await folders.placeInRepository(folder));
  const isOutside = seen.place.startsWith('../');
  const outside = path.resolve(folder, seen.place);
  if (isOutside && (await canBuild(folders, outside, { ...seen, place: '' })))
    refuse(
      `${name} is built from ${outside}, so its ${APP_FILE} can't be written in ${folder}. Open its folder, then try again.`,
    );
  // The whole folder may have moved.
  const build = isOutside ? recorded : seen;
  const exposed = readPorts(withStage((await readDockerfile(folders, folder, build)) ?? '', build.stage), true).port;
  const port = live.port ?? build.port ?? guess?.port;
  const isGone = isOutside || !(await canBuild(folders, folder, build));
  return {
    keys: {
      folder: build.place.slice(0, -1) || undefined,
      dockerfile: build.dockerfile === 'Dockerfile' ? undefined : build.dockerfile,
      stage: build.stage,
      port: port === exposed ? undefined : port,
    },
    warning: isGone
      ? `"${key}" was built from ${describeOrigin(recorded)}, which this folder lacks. Check its "folder", "dockerfile" and "stage".`
      : ofCompose &&
        `The cluster has not recorded the build of "${key}", so this is that of the Compose file. Check it.`,
  };
}

async function draftInit({ folders, folder, kept, name, live, guess }: Drafting): Promise<AppKeys['init']> {
  const recorded = await findRecordedInit(folders, folder, { app: name, kept, record: live.record });
  if (ifSaved(live.record) !== undefined && recorded !== undefined) return recorded;
  // The command of a draft may have a value from a file that git ignores.
  if (recorded?.sql !== undefined) return { ...recorded, command: recorded.command && guess?.init?.command };
  const hasOwnRelease =
    guess?.release === undefined && live.settings.commands.some((line) => line.startsWith('release:'));
  return hasOwnRelease ? undefined : guess?.init;
}

const keyOf = (site: string, name: string): string =>
  name
    .split('-')
    .map((_, index, words) => words.slice(index).join('-'))
    .findLast((key) => appNameOf(site, key) === name) ?? name;

const describeReserved = (key: string): string =>
  `This file lacks the app with the key "${key}", which is reserved. That app keeps running, and git push still deploys it.`;

/** The file for the apps that were deployed with `app`, from what they have now. @throws ClusterError invalidInput */
export async function draftOfRunning(
  flow: Flow,
  cluster: ClusterSnapshot,
  app: string,
  folder: string,
): Promise<string> {
  const { folders } = flow.parts.deps.deployTools;
  const kept = await recallPlan(flow, cluster.id, app);
  const site = kept?.app ?? app;
  const running = await readRunning(flow, cluster, [...new Set([site, ...Object.keys(kept?.apps ?? {})])]);
  if (running.apps.get(site)?.isReleased !== true)
    refuse(`${site} has no release yet. Run Deploy This Folder, which writes ${APP_FILE}.`);
  const all = [...running.apps].flatMap(([name, { isReleased }]) =>
    name !== site && isReleased ? { name, key: keyOf(site, name) } : [],
  );
  const others = all.filter(({ key }) => !STORES.includes(key));
  const warnings = all.flatMap(({ key }) => (STORES.includes(key) ? describeReserved(key) : []));
  const first = running.apps.get(site)?.record?.key ?? (others.some(({ key }) => key === 'site') ? 'pages' : 'site');
  const guessed = await readGuess(flow, folder, kept?.folders);

  const parts: RunningPart[] = [];
  for (const each of await readAddresses(flow, cluster, [{ name: site, key: first }, ...others])) {
    const live = running.apps.get(each.name) ?? NO_APP;
    const guess = each.name === site ? guessed?.[0] : guessed?.find(({ key }) => key === each.key);
    const drafting = { ...each, folders, folder, kept, live, guess: guess?.set };
    const { keys, warning } = await draftBuild(flow, drafting);
    if (warning !== undefined) warnings.push(warning);
    const procfile = path.posix.join(keys.folder ?? '', 'Procfile');
    const stopSeconds = live.record ? numbersOf(live.record.fields, 'stop') : plannedApp(kept, each.name)?.stopSeconds;
    parts.push({
      ...each,
      // Only a saved file vouches that its texts may be committed.
      live: { ...live, record: ifSaved(live.record) },
      build: keys,
      guess,
      procfileTypes: [
        ...parseProcfile((keys.image !== undefined ? '' : await folders.readText(folder, procfile)) ?? '').keys(),
      ],
      stopSeconds: stopSeconds ?? {},
      init: await draftInit(drafting),
    });
  }
  const drafted = draftFromRunning(parts);
  // Once a deis.jsonc has been deployed, the project's other files no longer count.
  const apps =
    guessed === undefined || hadFile({ kept, record: running.apps.get(site)?.record })
      ? drafted
      : withUnapplied(drafted, guessed);
  return printDraft(apps, warnings);
}
