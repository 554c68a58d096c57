/** The public values in a folder's .env files, which frameworks read for a production build. */
import path from 'node:path';
import { isPublicName, ALL_PUBLIC, type ValueUse } from '../model/buildValues';
import { ClusterError } from '../model/errors';
import { parseEnvFile } from '../parse/envFile';
import type { FolderReader } from '../ports/programs';
import { mountOf, unquoted, wordsOf, type Instruction } from './dockerfile';

type Values = Readonly<Record<string, string>>;

/** A later file wins. */
const FILES = ['.env', '.env.local', '.env.production', '.env.production.local'];
/** `\$`, `$NAME`, `${NAME}` or `${NAME:-default}`. */
const REFERENCE = /\\\$|\$([A-Za-z_]\w*)|\$\{(\w+)(?::?-([^}]*)|)\}/g;

/** Also reads files that .dockerignore excludes. References stay as they are. `places` are paths in the folder that end with a slash. */
export async function readPublicValues(
  folders: FolderReader,
  folder: string,
  places: readonly string[],
  warn: (text: string) => void,
): Promise<Values> {
  const values: Record<string, string> = {};
  for (const file of places.flatMap((place) => FILES.map((name) => place + name))) {
    const parsed = await folders.readText(folder, file).then(
      // The parser would remove the backslash that makes a dollar sign plain text.
      (text = '') => (text.split(/\W+/).some(isPublicName) ? parseEnvFile(text.replaceAll('\\$', '\0')) : undefined),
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

// Which values a Dockerfile asks for.

/** Where the Dockerfile takes any of `names`. */
export const findUses = (instructions: readonly Instruction[], names: readonly string[]): ValueUse[] =>
  instructions.flatMap((one) => (one.name === 'ARG' ? findArgUses(one, names) : findSecretUses(one, names)));

function findArgUses({ rest, line }: Instruction, names: readonly string[]): ValueUse[] {
  return wordsOf(rest).flatMap((word): ValueUse[] => {
    const [id = '', fallback = ''] = unquoted(word).split('=');
    if (id === ALL_PUBLIC) return names.filter(isPublicName).map((name) => ({ name, line, by: 'public', id }));
    const hasDefault = !['', `$${id}`, `\${${id}}`].includes(fallback);
    return names.includes(id) ? [{ name: id, line, by: 'arg', id, hasDefault }] : [];
  });
}

/** The secrets that a step mounts. `env` is the variable in which the step gets one. */
export const secretsOf = ({ flags }: Instruction): { readonly id: string; readonly env: string }[] =>
  flags.map(mountOf).flatMap((mount) => {
    const option = (...keys: string[]): string => keys.map((key) => mount?.get(key)).find(Boolean) ?? '';
    const id = option('source', 'src', 'id') || path.posix.basename(option('target', 'dst', 'destination'));
    return option('type').toLowerCase() === 'secret' ? { id, env: option('env') } : [];
  });

/** Ids are often in lowercase, so `id=npm-token` takes NPM_TOKEN. */
function findSecretUses(step: Instruction, names: readonly string[]): ValueUse[] {
  return secretsOf(step).flatMap(({ id, env }): ValueUse[] => {
    const spellings = [id, id.replace(/^\./, '').replaceAll(/[.-]/g, '_').toUpperCase(), env];
    const name = spellings.find((spelling) => names.includes(spelling));
    return name !== undefined && /^[\w.-]+$/.test(id) ? [{ name, line: step.line, by: 'secret', id }] : [];
  });
}

export const namesOf = (uses: readonly ValueUse[]): string[] => [...new Set(uses.map(({ name }) => name))];
