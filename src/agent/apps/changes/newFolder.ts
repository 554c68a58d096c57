import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import type { Stream } from '../../stream';
import { fillFolder } from '../containers/imageFolder';
import type { ChangeKind } from '../releases/changeKind';

/**
 * Gives a new shared folder the files of the app's image. If the app has no image yet, or that has no such files, the next deploy is the
 * last chance. Resolves with what the record should say after the change.
 */
export async function fillNewFolder(
  stream: Stream,
  what: ChangeKind,
  { folder, newFolder }: AppRecord,
  data: ReleaseData,
  edit: (edit: (app: AppRecord) => AppRecord) => Promise<unknown>,
): Promise<AppRecord['newFolder']> {
  if (folder === undefined || newFolder === undefined) return undefined;
  if (data.build === undefined || (what !== 'deploy' && what !== 'shared folder')) return newFolder;
  const { place, hasBegun, hasEnded = false } = newFolder;
  const note = (isDone: boolean) => edit((app) => ({ ...app, newFolder: { place, hasBegun: true, hasEnded: isDone } }));
  const hasFiles = await fillFolder(stream, folder, data, { isUnfinished: hasBegun && !hasEnded, note });
  return hasFiles || what === 'deploy' ? undefined : { place, hasBegun: false };
}
