/** Reads the values of a folder's .env files, so that they can be hidden. */
import type { NamedValue } from '../../../../hiding/hideValues';
import { parseEnvFile } from '../../../../parse/envFile';
import type { FolderReader } from '../../../../ports/programs';
import { openProject } from '../../facts/project';
import { walk } from '../../../source/walk';
import { EXAMPLE_FILE } from '../../../env/readValues';

const LIMITS = { folders: 20_000, depth: 4 };
const ENV_FILE = /^\.env(?:rc$|$|[._-])|\.env$/i;
/** Django projects from cookiecutter have files such as .envs/.production/.postgres. */
const IN_ENV_FOLDER = /(?:^|\/)\.envs\//;
/** These folders have the history and installed packages. */
const HAS_NONE = /^(?:\.git|node_modules|vendor|\.?venv|site-packages)$/;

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
  /** False: a file can't be read, or there are too many folders. */
  readonly isComplete: boolean;
}

/** An example file is left out, because its values are ordinary words. */
export async function readEnvValues(folders: FolderReader, folder: string): Promise<EnvValues> {
  const project = await openProject(folders, folder);
  const values: NamedValue[][] = [];
  // The walk gets only folders, so that no number of files can use up its limit.
  async function list(parent: string): Promise<string[]> {
    for (const name of await project.list(parent))
      if ((ENV_FILE.test(name) || IN_ENV_FOLDER.test(parent)) && !EXAMPLE_FILE.test(name))
        values.push(valuesIn(await project.read(parent + name)));
    return await folders.listFolders(folder, parent).catch(() => []);
  }
  const { tooMany } = await walk({ list }, { limits: LIMITS, enters: (name) => !HAS_NONE.test(name) });
  return {
    values: values.flat().filter(([, value]) => value.trim() !== ''),
    isComplete: project.unreadable.size === 0 && tooMany.length === 0,
  };
}
