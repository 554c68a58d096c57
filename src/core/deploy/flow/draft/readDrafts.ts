/** The files that a coding agent starts from. It writes nothing. */
import path from 'node:path';
import { APP_FILE } from '../../../model/apps/appFile';
import { ClusterError } from '../../../model/errors';
import type { ClusterSnapshot } from '../../../model/cluster/snapshot';
import { findFile } from '../file/findFile';
import { compareFile } from '../file/proposeFile';
import type { FolderRequest } from '../shared/deployment';
import type { Flow } from '../shared/flow';
import type { Note } from '../../project/frameworks/framework';
import type { WrittenDraft } from '../../drafts/writeDraft';
import { readRunning } from '../file/readDeclared';
import { findSource } from '../shared/findSource';
import { chooseAppOfFile } from './appOfFile';
import { draftOfRunning } from './draftOfRunning';
import { compareDraft, readDraft, warningsOf } from './readDraft';

/** The texts by their paths, with slashes, from the requested folder. */
export type DraftedFiles = ReadonlyMap<string, string>;

type Drafted = readonly [file: string, text: string | undefined];

const filesOf = ({ folder, draft }: WrittenDraft): Drafted[] => [
  [path.join(folder, draft.file), draft.dockerfile],
  [path.join(folder, draft.ignoreFile), draft.dockerignore],
];

/** Only the user can tell which of several apps is production, so the coding agent then asks her to write the file. */
async function draftIfSafe(flow: Flow, cluster: ClusterSnapshot, app: string, folder: string) {
  const { warning } = await chooseAppOfFile(flow, cluster, app, folder);
  return warning === undefined ? await draftOfRunning(flow, cluster, app, folder) : undefined;
}

async function draftMissing(flow: Flow, request: FolderRequest & { readonly app: string }): Promise<Drafted[]> {
  const { cluster, app } = request;
  const declared = await findFile(flow, request, app);
  if (declared !== undefined)
    return (await compareFile(flow, request, declared)).apps.flatMap(({ missing }) =>
      missing ? filesOf(missing) : [],
    );

  const source = await findSource(flow, request, app);
  const drafted = await readDraft(flow, source, { subfolders: request.subfolders });
  const isReleased = cluster && (await readRunning(flow, cluster, [app])).apps.get(app)?.isReleased === true;
  const { draft } = isReleased ? drafted : await compareDraft(flow, request, app, drafted);
  const text = isReleased
    ? await draftIfSafe(flow, cluster, app, source.folder).catch((error: unknown) => {
        if (ClusterError.is(error, 'invalidInput')) return undefined;
        throw error;
      })
    : draft.text;
  return [[path.join(source.folder, APP_FILE), text], ...[...draft.dockerfiles.values()].flatMap(filesOf)];
}

/** The deis.jsonc and the Dockerfiles that the folder lacks, as far as they can be drafted. For running apps, the file says what they have. */
export async function readDrafts(flow: Flow, request: FolderRequest & { readonly app: string }): Promise<DraftedFiles> {
  const nameOf = (file: string): string => path.relative(request.source.folder, file).replaceAll(path.sep, '/');
  const drafted = await draftMissing(flow, request);
  return new Map(drafted.flatMap(([file, text]) => (text === undefined ? [] : [[nameOf(file), text] as const])));
}

/** What the rules of a draft find in the project's own files, whether or not it has a deis.jsonc. */
export async function readDraftWarnings(
  flow: Flow,
  request: FolderRequest & { readonly app: string },
): Promise<Note[]> {
  const source = await findSource(flow, request, request.app);
  const { draft } = await readDraft(flow, source, { subfolders: request.subfolders });
  const leftOut = draft.leftOut.map((note) => ({ ...note, text: `A plan leaves this out: ${note.text}` }));
  return [...leftOut, ...warningsOf(draft), ...draft.refusals];
}
