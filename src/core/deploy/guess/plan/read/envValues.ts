/** Reads the values of a folder's .env files, so that they can be hidden. */
import path from 'node:path';
import type { NamedValue } from '../../../../hiding/hideValues';
import { parseEnvFile } from '../../../../parse/envFile';
import type { FolderReader } from '../../../../ports/programs';
import { openProject } from '../../facts/project';
import { walk } from '../../../source/walk';
import { EXAMPLE_FILE } from '../../../env/readValues';

const LIMITS = { folders: 5_000, depth: 4 };
const ENV_FILE = /^\.env(?:rc$|$|[._-])|\.env$/i;
/** Django projects from cookiecutter have files such as .envs/.production/.postgres. */
const IN_ENV_FOLDER = /(?:^|\/)\.envs\//;
/** Installed packages, and the sources and pictures that would use up the limit. */
const HAS_NONE =
  /^(?:\.git|node_modules|vendor|\.?venv|site-packages)$|\.(?:[cm]?tsx?|jsx|py|go|rb|php|java|png|jpg|svg)$/;
const HAS_NONE_OR_EXTENSION = new RegExp(String.raw`${HAS_NONE.source}|.\.\w+$`);

/** A build may print the whole file, so it also takes a value that is a comment, or that a later line replaces. */
function valuesIn(text: string): NamedValue[] {
  const whole = parseEnvFile(text, { skipsBareNames: true });
  const ofLine = (line: string): NamedValue[] => {
    const setting = line.replace(/^[#\s]+/, '');
    const parsed = /^(?:export )?[\w.]+ ?=/.test(setting) ? parseEnvFile(setting) : undefined;
    if (parsed !== undefined && 'values' in parsed) return [...parsed.values];
    // In a file with a mistake, any line may be a part of a value.
    return 'problem' in whole && !line.startsWith('#') ? [['', line]] : [];
  };
  return [...('values' in whole ? whole.values : []), ...text.split(/\r\n?|\n/).flatMap(ofLine)];
}

interface EnvValues {
  readonly values: readonly NamedValue[];
  /** False: a file can't be read. */
  readonly isComplete: boolean;
}

/** An example file is left out, because its values are ordinary words. */
export async function readEnvValues(folders: FolderReader, folder: string): Promise<EnvValues> {
  const project = await openProject(folders, folder);
  const listWithout = async (skipped: RegExp): Promise<string[]> =>
    (await walk(project, { limits: LIMITS, enters: (name) => !skipped.test(name) })).names;
  // Every entry that may be a folder counts towards the limit, so a second walk skips all names with an extension.
  const names = new Set([...(await listWithout(HAS_NONE)), ...(await listWithout(HAS_NONE_OR_EXTENSION))]);
  const values: NamedValue[][] = [];
  for (const file of names) {
    const name = path.posix.basename(file);
    if ((ENV_FILE.test(name) || IN_ENV_FOLDER.test(file)) && !EXAMPLE_FILE.test(name))
      values.push(valuesIn(await project.read(file)));
  }
  return {
    values: values.flat().filter(([, value]) => value.trim() !== ''),
    isComplete: project.unreadable.size === 0,
  };
}
