/** What an app's image has at the path of its shared folder. A new folder starts with those files. */
import { isInFolder, isSqliteName, NO_SQLITE } from '../../../core/model/data/folders';
import { stepEvent } from '../../../protocol';
import type { FolderRecord } from '../../../protocol/folders';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { AgentError } from '../../errors';
import type { Stream } from '../../stream';
import { now, SECOND } from '../../system/timing';
import { refuseSqlite, type RunData } from './folderMount';
import { runImageScript } from './imageScript';

/** Where a container has the folder while the image's own files are in sight. */
const BESIDE = '/.deis/folder';
const MAX_SHOWN = 3;
/** Files that only keep an empty folder in git don't count. */
const FIND_FILES = String.raw`$B find . \( -type f -o -type l \) ! -name .keep ! -name .gitkeep ! -name .ignore ! -name .gitignore`;

const INSPECT = `echo "dir $PWD"; echo "user $($B id -u):$($B id -g)"; $B env | $B sed 's/^/env /'
[ -z "$($B find ${BESIDE} ! -type d -print -quit 2> /dev/null)" ] || echo 'used '
cd "$0" 2> /dev/null || exit 0
[ -z "$($B find . -mindepth 1 -type d -print -quit)" ] || echo 'subfolder '
${FIND_FILES} 2> /dev/null | while IFS= read -r name; do
  start=; [ ! -f "$name" ] || read -r -n 15 start < "$name"
  if [ "$start" = 'SQLite format 3' ]; then kind=sqlite; else kind=file; fi
  printf '%s %s\\n' $kind "\${name#./}"
done 2> /dev/null`;

/** No file is replaced, and none appears before it is whole. With this umask, an app that changes its user may change them too. */
const COPY_SOME = `for name; do to=${BESIDE}/$name
  if [ -e "$to" ] || [ -L "$to" ]; then :
  elif [ -L "$name" ]; then $B cp -P "$name" "$to"
  elif [ -r "$name" ]; then $B dd if="$name" of="$to.deis-part" bs=128k conv=fsync status=none && $B mv -fT "$to.deis-part" "$to"
  fi || exit 255
  echo copied
done`;
const COPY = `umask 0; cd "$0" || exit
$B find . -type d -print0 2> /dev/null | (cd ${BESIDE} && $B xargs -0 $B mkdir -p) || exit
${FIND_FILES} -print0 2> /dev/null | $B xargs -0 -r -n 10 -P 4 $B sh -c "$1" sh`;

export async function inspectImageAt(data: RunData, path: string, signal: AbortSignal) {
  const lines: string[] = [];
  const files = { count: 0, first: [] as string[], database: undefined as string | undefined };
  const code = await runImageScript(data, [INSPECT, path], signal, (line) => {
    const [, kind, name] = /^(file|sqlite) (.*)/.exec(line) ?? [];
    if (name === undefined) return void lines.push(line);
    if (files.count++ < MAX_SHOWN) files.first.push(`${path}/${name}`);
    if (kind === 'sqlite' || isSqliteName(name)) files.database ??= `${path}/${name}`;
  });
  // The output has the app's values, so it is not quoted.
  if (code !== 0)
    throw new AgentError(
      'failed',
      `The image's files in ${path} could not be listed, because its container ended with code ${code}. Try again.`,
    );
  const after = (word: string): string[] =>
    lines.flatMap((line) => (line.startsWith(word) ? line.slice(word.length) : []));
  const values = after('env ').map((line) => [line.replace(/=.*/, ''), line.replace(/^[^=]*=/, '')] as const);
  return {
    workDir: after('dir ')[0] ?? '/',
    user: /^\d+:\d+$/.exec(after('user ')[0] ?? '')?.[0],
    values: Object.fromEntries(values),
    files,
    hasSubfolder: after('subfolder').length > 0,
    isFolderUsed: after('used').length > 0,
  };
}
type Inspected = Awaited<ReturnType<typeof inspectImageAt>>;

/** @throws AgentError invalidInput */
export function refusePath(path: string, { workDir, values, files }: Inspected): void {
  refuseSqlite(path, values, workDir);
  if (files.database !== undefined)
    throw new AgentError(
      'invalidInput',
      `The image has the database ${files.database}, so nothing was changed. ${NO_SQLITE}`,
    );
  if (files.count > 0 && isInFolder(path, workDir))
    throw new AgentError(
      'invalidInput',
      `${path} holds the app itself, which the folder would hide. Choose a folder that holds only uploads.`,
    );
}

interface Filling {
  /** An earlier change has copied only a part, so the folder's files are no reason to stop. */
  readonly isUnfinished: boolean;
  /** It hears when the copy begins and when it is done, because the change may fail after either. */
  readonly note: (isDone: boolean) => Promise<unknown>;
}

/** Copies the image's files, unless the folder has some. Resolves with false if it is still without any. */
export async function fillFolder(
  stream: Stream,
  folder: FolderRecord,
  release: ReleaseData,
  { isUnfinished, note }: Filling,
): Promise<boolean> {
  const data = { ...release, folder: { ...folder, path: BESIDE } };
  const found = await inspectImageAt(data, folder.path, stream.signal);
  if (found.isFolderUsed && !isUnfinished) return true;
  refusePath(folder.path, found);
  const { count } = found.files;
  if (count === 0 && !found.hasSubfolder) return found.isFolderUsed;
  await note(false);
  let copied = 0;
  let shownAt = -Infinity;
  let said = '';
  const code = await runImageScript(data, [COPY, folder.path, COPY_SOME], stream.signal, (line) => {
    if (line !== 'copied') said ||= line.replaceAll(BESIDE, folder.path).slice(0, 300);
    else if (++copied === count || now() - shownAt > SECOND) {
      shownAt = now();
      stream.send(stepEvent('copy', "Copying the image's files to the shared folder", `${copied} of ${count}`));
    }
  });
  if (code !== 0)
    throw new AgentError(
      'failed',
      `The files that the image has in ${folder.path} could not be copied to the shared folder: "${said}". Try again, which copies the rest.`,
    );
  await note(true);
  return count > 0 || found.isFolderUsed;
}
