/** Reads the values of a folder's .env files, so that they can be hidden. */
import type { EnvVariable } from '../../hiding/hideValues';
import { parseEnvFile } from '../../parse/envFile';
import type { FolderReader } from '../../ports/programs';
import { walk } from '../source/walk';
import { HAS_NO_ENV_FILES, isEnvFile } from './envFileNames';

const LIMITS = { folders: 20_000 };

/** A build may print the whole file, so it also takes a value that is a comment, or that a later line replaces. */
export function valuesIn(text: string): EnvVariable[] {
  const whole = parseEnvFile(text, { skipsBareNames: true });
  const ofLine = (line: string): EnvVariable[] => {
    const setting = line.replace(/^[#\s]+/, '');
    const parsed = /^(?:export )?[\w.]+ ?=/.test(setting) ? parseEnvFile(setting) : undefined;
    if (parsed !== undefined && 'values' in parsed) return [...parsed.values];
    // In a file with a mistake, any line may be a part of a value.
    return 'problem' in whole && !line.startsWith('#') ? [['', line]] : [];
  };
  return [...('values' in whole ? whole.values : []), ...text.split(/\r\n?|\n/).flatMap(ofLine)];
}

interface EnvValues {
  readonly values: readonly EnvVariable[];
  /** False: a file can't be read, or there are too many folders. */
  readonly isComplete: boolean;
}

/** An example file is left out, because its values are ordinary words. */
export async function readEnvValues(folders: FolderReader, folder: string): Promise<EnvValues> {
  const values: EnvVariable[][] = [];
  const unreadable: string[] = [];
  // The walk gets only folders, so that no number of files can use up its limit. No build gets a subfolder that can't be listed.
  async function list(parent: string): Promise<string[]> {
    const names = await folders.list(folder, parent).catch(() => []);
    for (const file of names.map((name) => parent + name).filter(isEnvFile))
      await folders.readText(folder, file).then(
        (text) => values.push(valuesIn(text ?? '')),
        () => unreadable.push(file),
      );
    return await folders.listFolders(folder, parent).catch(() => []);
  }
  const { tooMany } = await walk({ list }, { limits: LIMITS, enters: (name) => !HAS_NO_ENV_FILES.test(name) });
  return {
    values: values.flat().filter(([, value]) => value.trim() !== ''),
    isComplete: unreadable.length === 0 && tooMany.length === 0,
  };
}
