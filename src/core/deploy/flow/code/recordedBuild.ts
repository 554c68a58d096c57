/** Finds in a folder what a running app was built from. It changes nothing, and never takes another Dockerfile. */
import path from 'node:path';
import { APP_FILE } from '../../../model/apps/appFile';
import { ignoring } from '../../../model/errors';
import { currentBuild, type PlannedApp } from '../../../model/deploys/keptPlan';
import { describeOrigin, seenFrom, type Origin } from '../../../model/deploys/origin';
import type { AppToDeploy, FolderSource } from '../../../ports/apps';
import { readPorts } from '../../dockerfile/exposedPorts';
import { hasStage, withStage } from '../../dockerfile/stages';
import { buildOf } from '../../file/appFile';
import { describeKeptPort } from '../../file/withoutFile';
import type { WrittenDraft } from '../../drafts/writeDraft';
import {
  canBuild,
  contextOf,
  folderAbove,
  hashDockerfile,
  hasFolder,
  readDockerfile,
  sourceOf,
} from '../../source/origin';
import type { RunningApp } from '../file/readDeclared';
import type { Flow } from '../shared/flow';

export interface RecordedBuild extends Pick<AppToDeploy, 'source' | 'planned'> {
  /** What it was built from, as seen from the given folder. Absent: an image, or nothing is recorded. */
  readonly build?: Origin;
  /** The folder that its site was deployed from. Absent: that is not at hand. */
  readonly top?: string | undefined;
  /** Present if its Dockerfile has to be written. */
  readonly missing?: WrittenDraft;
  readonly notice?: string | undefined;
  /** Why it can't be built. */
  readonly refusal?: string;
}

interface Wanted {
  readonly app: string;
  readonly live: RunningApp;
  readonly planned: PlannedApp | undefined;
}

const describeGone = (app: string, from: string): string =>
  `${app} is built from ${from}, which this folder lacks. Bring that back, or run Write ${APP_FILE} and correct the build there.`;

/** The folder that the site was deployed from, for an app that is built from `folder` at `place`. */
export const topOf = (folder: string, place = ''): string | undefined =>
  place === '' ? folder : folderAbove(folder, place);

/**
 * Versions up to 0.4.0 recorded neither a plan nor a build in the cluster, so their app may have come from the folder's Compose file.
 * Undefined if no such file has the app. `other` is what that file builds, unless that is the last stage of the folder's Dockerfile.
 */
export async function findComposeBuild(
  { parts, planner }: Flow,
  folder: string,
): Promise<{ readonly other?: Origin } | undefined> {
  const { folders } = parts.deps.deployTools;
  const draft = await planner.draftFolder(folder).catch(ignoring('invalidInput'));
  if (draft?.usesCompose !== true) return undefined;
  const build = draft.apps[0] && buildOf(draft.apps[0].set);
  if (build === undefined || !(await canBuild(folders, folder, build))) return {};
  return build.place === '' && build.dockerfile === 'Dockerfile' && build.stage === undefined ? {} : { other: build };
}

/** For an app that has no recorded build. */
async function buildAsGiven({ parts, planner }: Flow, given: FolderSource, app: string): Promise<RecordedBuild> {
  const { folders } = parts.deps.deployTools;
  const { folder, dockerfile } = given;
  const found = { source: given, top: folder };
  if ((await folders.withDockerfile(dockerfile).locate(folder, 'Dockerfile')) !== undefined) return found;
  const [draft] = dockerfile === undefined ? await planner.draftDockerfiles(folder) : [];
  const refusal = `${app} runs already, so it gets only new code, but ${folder} has no ${dockerfile ?? 'Dockerfile'}. Add one, or run Write ${APP_FILE} and name the build there.`;
  return { ...found, ...(draft === undefined ? { refusal } : { missing: { folder, draft } }) };
}

/** Only a Dockerfile that a deploy has written is written again. */
async function draftAgain({ parts, planner }: Flow, top: string, build: Origin): Promise<WrittenDraft | undefined> {
  if (!(await hasFolder(parts.deps.deployTools.folders, top, build.place))) return undefined;
  const folder = path.resolve(top, build.place);
  const [draft] = await planner.draftDockerfiles(folder, build.dockerfile);
  const wasWritten = build.isWritten === true || build.hash === hashDockerfile(draft?.dockerfile ?? '');
  return draft && wasWritten ? { folder, draft } : undefined;
}

export async function findRecordedBuild(
  flow: Flow,
  given: FolderSource,
  { app, live, planned }: Wanted,
): Promise<RecordedBuild> {
  const { folders } = flow.parts.deps.deployTools;
  const { folder } = given;
  const recorded = currentBuild(planned, live.origin);
  if (recorded === undefined && planned === undefined) return await buildAsGiven(flow, given, app);
  if (recorded === undefined) {
    const { image, port } = live;
    const refusal = `${app} runs an image whose name the cluster has not recorded. Run Write ${APP_FILE}, and name the image there.`;
    return image === undefined
      ? { source: given, refusal }
      : { source: { kind: 'image', image, ...(port !== undefined && { port }) }, top: folder };
  }

  const place = await folders.placeInRepository(folder);
  const seen = seenFrom(recorded, place);
  // Outside a repository, only its path tells that the folder is the app's own subfolder.
  const isOwnFolder =
    (place === undefined || recorded.top === undefined) &&
    !(await hasFolder(folders, folder, seen.place)) &&
    folderAbove(folder, seen.place) !== undefined;
  const build = isOwnFolder ? { ...seen, place: '' } : seen;
  const own = await readDockerfile(folders, folder, build);
  const missing = own === undefined ? await draftAgain(flow, folder, build) : undefined;
  const text = own ?? missing?.draft.dockerfile;
  if (text === undefined || (build.stage !== undefined && !hasStage(text, build.stage)))
    return { source: given, build, refusal: describeGone(app, describeOrigin(recorded)) };

  const exposed = readPorts(withStage(text, build.stage), true).port;
  const kept = recorded.port === undefined ? undefined : (live.port ?? recorded.port);
  const isEdited = recorded.hash !== undefined && recorded.hash !== hashDockerfile(text);
  const context = contextOf(folder, place, recorded);
  const source = sourceOf(folder, build);
  return {
    source: {
      ...source,
      // A later question about the port would look at the last stage.
      port: kept ?? (build.stage === undefined ? undefined : exposed),
      ...(context !== undefined && { context }),
      // The image of an app with only workers may name a port all the same.
      ...(planned !== undefined && (live.scale['web'] ?? 0) === 0 && { counts: { web: 0 } }),
    },
    planned: {
      stopSeconds: {},
      addresses: [],
      ...planned,
      build: missing ? { ...recorded, hash: undefined, isWritten: true } : recorded,
    },
    build,
    top: topOf(source.folder, recorded.place),
    ...(missing && { missing }),
    notice: isEdited && kept && exposed && kept !== exposed ? describeKeptPort(app, kept, exposed) : undefined,
  };
}
