/** The public variables in a folder's .env files, which frameworks read for a production build. */
import { isPublicName } from '../../model/apps/buildVariables';
import { ClusterError, invalidInput } from '../../model/errors';
import { parseEnvFile } from '../../parse/envFile';
import { describeDamage } from '../../parse/text';
import type { FolderReader } from '../../ports/programs';

type Variables = Readonly<Record<string, string>>;

/** The public variables of each .env file by its path, in the order in which they apply. Null: the folder lacks that file. */
export type PublicFiles = Readonly<Record<string, Variables | null>>;

/** A later file wins. */
export const ENV_FILES = ['.env', '.env.local', '.env.production', '.env.production.local'];
/** `\$`, `$NAME`, `${NAME}` or `${NAME:-default}`. */
const REFERENCE = /\\\$|\$([A-Za-z_]\w*)|\$\{(\w+)(?::?-([^}]*))?\}/g;

/** @throws ClusterError invalidInput */
function parsePublicVariables(text: string): Variables {
  if (!text.replaceAll('\0', '').split(/\W+/).some(isPublicName)) return {};
  // The parser would remove the backslash that makes a dollar sign plain text.
  const parsed = parseEnvFile(text.replaceAll('\\$', '\x01'), { skipsBareNames: true });
  if ('problem' in parsed) throw invalidInput(parsed.problem);
  const lines = parsed.lines.filter(({ name }) => isPublicName(name));
  for (const { number, value } of lines) {
    const damage = describeDamage(value);
    if (damage !== undefined) throw invalidInput(`Line ${number} ${damage}.`);
  }
  return Object.fromEntries(lines.map(({ name, value }) => [name, value.replaceAll('\x01', () => '\\$')]));
}

/** Also reads files that .dockerignore excludes. References stay as they are. `places` are paths in the folder that end with a slash. */
export async function readPublicFiles(
  folders: FolderReader,
  folder: string,
  places: readonly string[],
  warn: (text: string, file: string) => void,
): Promise<PublicFiles> {
  const files: Record<string, Variables | null> = {};
  for (const file of places.flatMap((place) => ENV_FILES.map((name) => place + name))) {
    try {
      const text = await folders.readText(folder, file);
      files[file] = text === undefined ? null : parsePublicVariables(text);
    } catch (error) {
      warn(
        `The variables in ${file} are not passed to the build. ${ClusterError.is(error) ? error.message : "It can't be read."}`,
        file,
      );
      files[file] = null;
    }
  }
  return files;
}

export const joinPublicFiles = (files: PublicFiles): Variables =>
  Object.fromEntries(Object.values(files).flatMap((values) => Object.entries(values ?? {})));

/**
 * Fills in the references of the variables from files, and adds the configuration's public variables, which win. A variable is left out if it
 * refers to a name that is not public or has no value, or if it grows beyond `maxLength`.
 */
export function resolvePublicVariables(fromFiles: Variables, config: Variables, maxLength: number): Variables {
  const known = new Map<string, string | undefined>(Object.entries(config).filter(([name]) => isPublicName(name)));
  const resolve = (name: string): string | undefined => {
    if (known.has(name) || !isPublicName(name)) return known.get(name);
    // This ends a cycle of references.
    known.set(name, undefined);
    let added = 0;
    const value = fromFiles[name]?.replaceAll(REFERENCE, (_, plain?: string, braced?: string, fallback?: string) => {
      const other = plain ?? braced;
      const part = other === undefined ? '$' : isPublicName(other) ? (resolve(other) ?? fallback) : undefined;
      added += part?.length ?? Infinity;
      return added > maxLength ? '' : (part ?? '');
    });
    if (Math.max(added, value?.length ?? 0) <= maxLength) known.set(name, value);
    return known.get(name);
  };
  Object.keys(fromFiles).forEach(resolve);
  return Object.fromEntries([...known].filter((entry): entry is [string, string] => entry[1] !== undefined));
}
