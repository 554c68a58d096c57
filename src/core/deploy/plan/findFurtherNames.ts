import { furtherNamesProblem } from '../../model/databaseNames';
import type { FolderReader } from '../../ports/tools';

/** The further databases that a Rails app declares for production. The file is a template, so a YAML parser would refuse it. */
export async function findFurtherNames(folders: FolderReader, folder: string): Promise<string[]> {
  const text = (await folders.readText(folder, 'config/database.yml').catch(() => undefined)) ?? '';
  const production = text.split(/^(?=\w)/m).find((block) => block.startsWith('production:')) ?? '';
  const entries = production.split(/^ {2}(?=\w)/m).slice(1);
  const primary = entries.find((entry) => entry.startsWith('primary:'));
  // An entry that only merges the primary's URL is the same database.
  const isSame = (entry: string): boolean => /^ +url:/m.test(primary ?? '') && !/^ +database:/m.test(entry);
  if (primary === undefined) return [];
  const names = entries
    .filter((entry) => !/^primary:|^ +(?:replica: true|adapter: (?!postg)|url:)/m.test(entry))
    .filter((entry) => !isSame(entry))
    .map((entry) => entry.replace(/:.*/s, ''));
  return furtherNamesProblem(names) === undefined ? names : [];
}
