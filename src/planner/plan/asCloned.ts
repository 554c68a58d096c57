/** The written file is committed, so it may have only what a fresh clone of the repository shows. */
import path from 'node:path';
import type { FolderReader } from '../../core/ports/programs';
import type { AppKeys } from '../../core/deploy/file/schema';
import type { Sheet } from './sheet';
import { APP_FILE } from '../../core/model/apps/appFile';
import { hasOnlyReferences } from '../../core/deploy/file/references';
import { commandsOf } from '../../core/deploy/file/draft';

/** A reader of `top` to which `.env` and the files that git ignores do not exist. `onHidden` is called when it hides one. */
export async function readerOfClone(folders: FolderReader, top: string, onHidden: () => void): Promise<FolderReader> {
  const ignored = new Set((await folders.translateGitignore(top, { withExcludes: true })).names);
  function isHidden(folder: string, name: string): boolean {
    const parts = path.relative(top, path.resolve(folder, name)).split(path.sep);
    return parts.at(-1) === '.env' || parts.some((_, index) => ignored.has(parts.slice(0, index + 1).join('/')));
  }
  const wrap = (reader: FolderReader): FolderReader => ({
    ...reader,
    async readText(folder, name, maxMb) {
      if (!isHidden(folder, name)) return await reader.readText(folder, name, maxMb);
      if ((await reader.readText(folder, name, maxMb).catch(() => '')) !== undefined) onHidden();
      return undefined;
    },
    async list(folder, name) {
      const all = await reader.list(folder, name);
      const shown = all.filter((each) => !isHidden(folder, path.join(name, each)));
      if (shown.length < all.length) onHidden();
      return shown;
    },
    withDockerfile: (name) => wrap(reader.withDockerfile(name)),
  });
  return wrap(folders);
}

function keepCommands(keys: AppKeys, isKnown: (text: string | undefined) => boolean): void {
  if (!isKnown(keys.image)) keys.image = undefined;
  if (!isKnown(keys.release)) keys.release = undefined;
  keys.processes = Object.fromEntries(Object.entries(keys.processes ?? {}).filter(([, each]) => isKnown(each.command)));
}

/** Takes out what `clone`, the same app in a fresh clone, does not have. The file asks for such a variable. */
export function hidePrivate(sheet: Sheet, clone: Sheet | undefined): void {
  const known = new Set(
    [clone?.set, clone?.offered].flatMap((keys = {}) => [...commandsOf(keys), ...Object.values(keys.env ?? {})]),
  );
  if (!sheet.isOffered && !commandsOf(sheet.set).every((each) => known.has(each)))
    sheet.refuse(
      '',
      `A command or the image of "${sheet.key}" is left out, because it comes from .env or from a file that git ignores, and ${APP_FILE} gets committed. Write it into ${APP_FILE} yourself.`,
    );
  if (sheet.set.health !== undefined && sheet.set.health !== clone?.set.health) {
    sheet.leaveOut('', `The health path of "${sheet.key}", because it comes from a file that git ignores`, {
      isForApiCallers: true,
    });
    sheet.set.health = clone?.set.health;
    sheet.reasons.delete('health');
  }
  for (const keys of [sheet.set, sheet.offered]) {
    keepCommands(keys, (text) => text === undefined || known.has(text));
    for (const [name, value] of Object.entries(keys.env ?? {})) {
      if (typeof value !== 'string' || known.has(value) || hasOnlyReferences(value) || sheet.madeUp.has(name)) continue;
      keys.env = { ...keys.env, [name]: { ask: true } };
      if (keys === sheet.set) sheet.withheld.set(name, value);
    }
  }
}
