/** The public values in a folder's .env files, which frameworks read for a production build. */
import { isPublicName } from '../../model/buildValues';
import { ClusterError } from '../../model/errors';
import { parseEnvFile } from '../../parse/envFile';
import type { FolderReader } from '../../ports/programs';

type Values = Readonly<Record<string, string>>;

/** A later file wins. */
export const ENV_FILES = ['.env', '.env.local', '.env.production', '.env.production.local'];
/** `\$`, `$NAME`, `${NAME}` or `${NAME:-default}`. */
const REFERENCE = /\\\$|\$([A-Za-z_]\w*)|\$\{(\w+)(?::?-([^}]*))?\}/g;

/** Also reads files that .dockerignore excludes. References stay as they are. `places` are paths in the folder that end with a slash. */
export async function readPublicValues(
  folders: FolderReader,
  folder: string,
  places: readonly string[],
  warn: (text: string) => void,
): Promise<Values> {
  const values: Record<string, string> = {};
  for (const file of places.flatMap((place) => ENV_FILES.map((name) => place + name))) {
    const parsed = await folders.readText(folder, file).then(
      // The parser would remove the backslash that makes a dollar sign plain text.
      (text = '') =>
        text.split(/\W+/).some(isPublicName)
          ? parseEnvFile(text.replaceAll('\\$', '\0'), { skipsBareNames: true })
          : undefined,
      (error: unknown) => ({ problem: ClusterError.is(error) ? error.message : "It can't be read." }),
    );
    if (parsed === undefined) continue;
    if ('problem' in parsed) warn(`The values in ${file} are not passed to the build. ${parsed.problem}`);
    else
      for (const [name, value] of parsed.values)
        if (isPublicName(name)) values[name] = value.replace(/^`(.*)`$/, '$1').replaceAll('\0', () => '\\$');
  }
  return values;
}

/**
 * Fills in the references of the values from files, and adds the configuration's public values, which win. A value is left out if it
 * refers to a name that is not public or has no value, or if it grows beyond `maxLength`.
 */
export function resolvePublicValues(fromFiles: Values, config: Values, maxLength: number): Values {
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
