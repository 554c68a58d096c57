/** Reads the services of a folder's Compose file. */
import { invalidInput } from '../../../core/model/errors';
import { COMPOSE_FILE } from '../../facts/commands';
import { fieldsOf, findUnusedTopKeys, itemsOf, loadServices, textOf, type Fields, type Loader } from './composeFiles';
import { ComposeVariables } from './composeVariables';
import { parseService, type Service } from './service';
import type { Skipped } from './skipped';
import { EXAMPLE_FILE, readEnvVariables } from '../../../core/deploy/env/readEnvVariables';
import { exampleVariables, ownVariables, type Variable } from './variables';

type Services = ReadonlyMap<string, Fields>;

interface Compose {
  readonly services: readonly Service[];
  readonly skipped: readonly Skipped[];
}

interface Reader extends Loader {
  /** The names at the top of the folder. */
  readonly names: readonly string[];
  readonly values: ComposeVariables;
}

const USUAL = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const FOR_PRODUCTION = /^(?:docker-)?compose[.-](?:prod|production|deploy)\.ya?ml$/;
const MAX_FILES = 50;

export const isComposeFile = (name: string): boolean => USUAL.includes(name) || FOR_PRODUCTION.test(name);

const findExampleFile = (names: readonly string[]): string | undefined => names.find((name) => EXAMPLE_FILE.test(name));

async function openReader(readFile: Loader['read'], names: readonly string[]): Promise<Reader> {
  const texts = new Map<string, string | undefined>();
  const read: Loader['read'] = async (file) => {
    if (!texts.has(file)) texts.set(file, await readFile(file));
    if (texts.size > MAX_FILES) throw invalidInput(`The Compose file names more than ${MAX_FILES} files.`);
    return texts.get(file);
  };
  const own = readEnvVariables('.env', (await read('.env')) ?? '', new Map());
  const example = findExampleFile(names);
  const examples =
    example === undefined ? new Map<string, string>() : readEnvVariables(example, (await read(example)) ?? '');
  const values = new ComposeVariables(names.includes('.env') ? own : undefined, examples);
  return { names, values, read, fill: (value) => values.fill(value) };
}

/** The example that stands for an `env_file` that the folder lacks. */
function exampleOf(file: string, names: readonly string[]): string {
  const isExample = (name: string): boolean =>
    name.startsWith(file) && /^[.-](?:example|sample|template|dist)$/.test(name.slice(file.length));
  return names.find(isExample) ?? (file === '.env' ? findExampleFile(names) : undefined) ?? `${file}.example`;
}

/** Undefined: neither the file nor an example of it exists. */
async function readEnvFile(reader: Reader, file: string): Promise<Variable[] | undefined> {
  const { names, values } = reader;
  const exists = (await reader.read(file)) !== undefined;
  const source = exists ? file : exampleOf(file, names);
  const text = await reader.read(source);
  if (text === undefined) return undefined;
  values.spend(10 * text.length);
  return exists && !/example|sample/.test(file)
    ? ownVariables(file, readEnvVariables(file, text, values.own ?? new Map()))
    : exampleVariables(source, text);
}

function isComplete(services: Services): boolean {
  const standsAlone = (fields: Fields): boolean =>
    (fields.has('image') || fields.has('build')) &&
    [...fieldsOf(fields.get('depends_on')).keys()].every((other) => services.has(textOf(other)));
  return [...services.values()].every(standsAlone);
}

/** A service that stands alone would repeat one key of each group that it has in the usual file. */
const ESSENTIALS = [['ports', 'expose', 'labels'], ['environment', 'env_file'], ['depends_on']];

/** Whether a file for production only changes the usual one. */
function isOverride(production: Services, usual: Services): boolean {
  const lacksEssentials = ([name, fields]: [string, Fields]): boolean =>
    ESSENTIALS.some((keys) => keys.some((key) => usual.get(name)?.has(key)) && !keys.some((key) => fields.has(key)));
  // A file with a proxy of its own needs no ports for its app, but it still says what depends on what.
  const hasOwnLayout =
    [...production.keys()].some((name) => !usual.has(name)) &&
    [...production].some(([name, fields]) => usual.has(name) && fields.has('depends_on'));
  return !hasOwnLayout && [...production].some(lacksEssentials);
}

/** A file for production is read alone if it is complete, and otherwise on top of the usual one. */
async function loadForProduction(reader: Reader): Promise<{ files: string[]; loaded: Services }> {
  const usual = USUAL.filter((name) => reader.names.includes(name)).slice(0, 1);
  const production = reader.names.filter((name) => FOR_PRODUCTION.test(name)).slice(0, 1);
  const load = async (files: string[]) => ({ files, loaded: await loadServices(reader, files) });
  if (usual.length === 0 || production.length === 0) return await load([...usual, ...production]);
  const alone = await load(production);
  // A file for development may name what lies outside the folder.
  const ofUsual = await loadServices(reader, usual).catch(() => undefined);
  const needsUsual = !isComplete(alone.loaded) || (ofUsual !== undefined && isOverride(alone.loaded, ofUsual));
  return needsUsual ? await load([...usual, ...production]) : alone;
}

async function readServices(reader: Reader): Promise<Compose & { readonly files: readonly string[] }> {
  const { files, loaded } = await loadForProduction(reader);
  if (loaded.size === 0) throw invalidInput(`${files.join()} has no "services".`);
  const skipped: Skipped[] = [];
  for (const source of files)
    skipped.push({ kind: 'unusedKeys', source, keys: findUnusedTopKeys(source, (await reader.read(source)) ?? '') });
  const services: Service[] = [];
  for (const [name, fields] of loaded) {
    const ofEnvFiles: Variable[] = [];
    for (const file of itemsOf(fields.get('env_file')).map(textOf)) {
      const variables = await readEnvFile(reader, file);
      if (variables === undefined) skipped.push({ kind: 'missingEnvFile', source: file });
      else ofEnvFiles.push(...variables);
    }
    services.push(parseService(reader.values, name, fields, ofEnvFiles));
  }
  return { files, services, skipped };
}

/** `names` are those at the top of the folder. @throws ClusterError invalidInput */
export async function readCompose(read: Loader['read'], names: readonly string[]): Promise<Compose> {
  const { files, services, skipped } = names.some(isComposeFile)
    ? await readServices(await openReader(read, names))
    : { files: [], services: [], skipped: [] };
  const used = new Set([...files, ...services.map(({ source }) => source)]);
  const others = names.filter((name) => COMPOSE_FILE.test(name) && !used.has(name));
  return {
    services,
    skipped: [...skipped, ...others.map((source): Skipped => ({ kind: 'otherComposeFile', source }))],
  };
}
