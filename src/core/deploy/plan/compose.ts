/** Reads the services of a folder's Compose file. */
import path from 'node:path';
import { invalidInput } from '../../model/errors';
import { quote } from '../../parse/shellWord';
import {
  fieldsOf,
  itemsOf,
  loadServices,
  pathFrom,
  textOf,
  type Fields,
  type Loader,
  findUnusedTopKeys,
} from './composeFiles';
import { interpolate, UNSET, type Variables } from './interpolate';
import type { Note } from './plan';
import { EXAMPLE_FILE, exampleVariables, ownVariables, readValues, type Variable } from './variables';
import { findUnusedKeys, noteUnusedKeys } from '../facts/unusedKeys';

export interface Volume {
  /** A path, or the name of a volume. Empty for an anonymous one. */
  readonly from: string;
  readonly target: string;
}

export interface Service {
  readonly name: string;
  readonly source: string;
  /** The names under which the others reach it, in lower case. */
  readonly hosts: readonly string[];
  /** False: it belongs to a profile that is not turned on. */
  readonly isActive: boolean;
  readonly image: string;
  /** `context` is relative to the folder, and `dockerfile` to `context`. */
  readonly build: { readonly context: string; readonly dockerfile: string; readonly target: string } | undefined;
  /** For a shell. A variable from `.env` stays a variable, so neither has a secret of that file. */
  readonly command: string | undefined;
  readonly entrypoint: string | undefined;
  readonly variables: readonly Variable[];
  /** The TCP ports, the likeliest for HTTP first. `published` is empty for one that is only exposed. */
  readonly ports: readonly { readonly target: number; readonly published: string }[];
  readonly volumes: readonly Volume[];
  readonly dependsOn: readonly string[];
  /** The services that have to end before it starts. */
  readonly waitsFor: readonly string[];
  readonly healthcheck: string;
  readonly replicas: number | undefined;
  /** A label asks a proxy to send visitors to it. */
  readonly isRouted: boolean;
  /** The fields that it sets. */
  readonly fields: readonly string[];
  readonly unusedKeys: readonly string[];
  /** Zero if it names none. */
  readonly stopSeconds: number;
}

const USUAL = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const FOR_PRODUCTION = /^(?:docker-)?compose[.-](?:prod|production|deploy)\.ya?ml$/;
const ANY = /^(?:docker-)?compose\b.*\.ya?ml$/;
/** SSH, mail, TLS and debuggers. */
const NOT_HTTP = [22, 25, 443, 2222, 5005, 8443, 9229];
const LIMITS = { files: 50, characters: 20_000_000 } as const;

/** `file` is the loader's own. */
const USED_KEYS = `image command entrypoint environment env_file ports expose volumes depends_on links profiles extends scale networks container_name hostname stop_grace_period healthcheck.test deploy.replicas build.context build.dockerfile build.target build.args build.file file`;
/** The cluster does these itself, or they matter only on a developer's computer. */
const HARMLESS_KEYS = `restart init tty stdin_open develop pull_policy deploy.restart_policy deploy.update_config build.cache_from build.cache_to build.tags healthcheck.interval healthcheck.timeout healthcheck.retries`;
const KNOWN_KEYS = `${USED_KEYS} ${HARMLESS_KEYS}`.split(' ');

const UNIT_SECONDS: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 0.001 };

/** Reads a duration such as `1m30s`. */
function toSeconds(duration: string): number {
  const parts = [...duration.slice(0, 100).matchAll(/([\d.]+)(ms|[hms])/g)];
  return Math.ceil(parts.reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (UNIT_SECONDS[unit] ?? 0), 0));
}

interface Reader extends Loader {
  /** What a value is without `.env`, with it, and with its example. */
  variable(name: string, template: string, source: string): Variable;
  envFile(file: string): Promise<readonly Variable[]>;
}

async function openReader(read: Loader['read'], names: readonly string[], notes: Note[]): Promise<Reader> {
  const texts = new Map<string, string | undefined>();
  const readOnce: Loader['read'] = async (file) => {
    if (!texts.has(file)) texts.set(file, (await read(file))?.replace(/^\uFEFF/, ''));
    if (texts.size > LIMITS.files) throw invalidInput(`The Compose file names more than ${LIMITS.files} files.`);
    return texts.get(file);
  };
  const exampleFile = names.find((name) => EXAMPLE_FILE.test(name));
  const own = readValues('.env', (await readOnce('.env')) ?? '', new Map());
  const examples = readValues(exampleFile ?? '', (exampleFile && (await readOnce(exampleFile))) ?? '');
  const known = names.includes('.env') ? own : examples;
  let characters = 0;
  const spend = (length: number): void => {
    characters += length;
    if (characters > LIMITS.characters) throw invalidInput('The values of the Compose file have more than 20 MB.');
  };
  const fillWith = (template: string, variables: Variables): string => {
    const text = interpolate(template, variables);
    spend(text.length + template.length + 10);
    return text;
  };
  const fill = (value: unknown): string => fillWith(textOf(value), known).replaceAll(UNSET, '');
  return {
    read: readOnce,
    fill,
    variable(name, template, source) {
      const [plain = '', withOwn = '', withExample = ''] = [new Map(), own, examples].map((variables: Variables) =>
        fillWith(template, variables),
      );
      const whole = (text: string): string | undefined => (text.includes('\0') ? undefined : text);
      return {
        name,
        source,
        value: whole(plain),
        shape: fill(template),
        own: withOwn === plain || withOwn.includes('\0') ? undefined : { value: withOwn, source: '.env' },
        example: whole(plain) === undefined ? (whole(withExample) ?? '') : undefined,
        isRequired: [...plain.matchAll(UNSET)].some(([, mark]) => mark === '?') || undefined,
      };
    },
    async envFile(file) {
      const text = await readOnce(file);
      spend(10 * (text?.length ?? 0));
      if (text !== undefined && !/example|sample/.test(file)) return ownVariables(file, readValues(file, text, own));
      const isStandIn = (name: string): boolean =>
        name.startsWith(file) && /^[.-](?:example|sample|template|dist)$/.test(name.slice(file.length));
      const other =
        text === undefined
          ? (names.find(isStandIn) ?? (file === '.env' ? exampleFile : undefined) ?? `${file}.example`)
          : file;
      const example = await readOnce(other);
      if (example === undefined)
        notes.push({ text: 'The values of this env_file, which does not exist', source: file });
      spend(10 * (example?.length ?? 0));
      return exampleVariables(other, example ?? '');
    },
  };
}

/** `3000`, `127.0.0.1:80:3000/tcp`, or the long form. Of a range, the first port counts. */
function readPort(reader: Reader, entry: unknown, isPublished: boolean): Service['ports'] {
  const long = ['published', 'target', 'protocol'].map((key) => reader.fill(fieldsOf(entry).get(key)));
  const [numbers = '', protocol] = (
    entry instanceof Map ? `${long[0]}:${long[1]}/${long[2]}` : reader.fill(entry)
  ).split('/');
  const [last = '', published = ''] = numbers.split(':').reverse();
  const target = Number.parseInt(last, 10);
  if (protocol === 'udp' || !(target > 0 && target < 2 ** 16)) return [];
  return [{ target, published: isPublished && published === '' ? String(target) : published }];
}

function readVolume(reader: Reader, entry: unknown): Volume {
  const field = (key: string): string => reader.fill(fieldsOf(entry).get(key));
  const [first = '', second] =
    entry instanceof Map ? [field('source'), field('target')] : reader.fill(entry).split(/(?<!^[A-Z]):/);
  return { from: second === undefined ? '' : first, target: path.posix.resolve('/', second ?? first) };
}

/** `$$`, `$NAME`, or `${NAME}` with an operator and plain text. A shell means the same by the last two. */
const EXPRESSION = /\$\$|\$(\w+)|\$\{(\w+)(?::?[-+?][^{}"`$\\]*)?\}/g;
const PART_OF_WORD = /\\(.)|"((?:[^"\\]|\\.)*)"|'([^']*)'|\s+/gs;

/** Compose uses no shell, so each word is quoted. Its variables are left to the shell, and added to `unset`. */
function readCommand(value: unknown, unset: Set<string>): string | undefined {
  if (value === undefined || value === null) return undefined;
  const expressions: string[] = [];
  const marked = itemsOf(value).map((item) =>
    textOf(item)
      .replaceAll('\0', '')
      .replaceAll(EXPRESSION, (whole, plain?: string, braced?: string) => {
        if (whole !== '$$') unset.add(plain ?? braced ?? '');
        return whole === '$$' ? '$' : `\0${expressions.push(whole) - 1}\0`;
      }),
  );
  // A character that no command has separates the words.
  const split = (line: string): string[] =>
    line
      .trim()
      .replaceAll(
        PART_OF_WORD,
        (_, char?: string, double?: string, single?: string) =>
          char ?? single ?? double?.replaceAll(/\\(.)/gs, '$1') ?? '\uFFFF',
      )
      .split('\uFFFF');
  const words = Array.isArray(value) ? marked : marked.filter(Boolean).flatMap(split);
  const inShell = (part: string, index: number, { length }: string[]): string =>
    index % 2 === 1 ? `"${expressions[Number(part)] ?? ''}"` : part === '' && length > 1 ? '' : quote(part);
  return words.map((word) => word.split('\0').map(inShell).join('')).join(' ');
}

async function readService(reader: Reader, name: string, fields: Fields): Promise<Service> {
  const source = textOf(fields.get('file'));
  const list = (key: string) => itemsOf(fields.get(key));
  const mapping = (key: string) => fieldsOf(fields.get(key));
  const variablesOf = (given: Fields): Variable[] =>
    [...given].map(([key, value]) => {
      const variable = reader.variable(textOf(key), value === null ? `\${${textOf(key)}}` : textOf(value), source);
      // A name without a value is only passed on if it is set.
      return value === null ? { ...variable, isRequired: false } : variable;
    });
  const unset = new Set<string>();
  const [command, entrypoint] = ['command', 'entrypoint'].map((key) => readCommand(fields.get(key), unset));
  const build = mapping('build');
  const variables = [
    ...[...unset].map((each) => reader.variable(each, `\${${each}}`, source)),
    ...variablesOf(fieldsOf(build.get('args'))).map((each) => ({ ...each, isForBuild: true })),
  ];
  for (const file of list('env_file')) variables.push(...(await reader.envFile(textOf(file))));
  variables.push(...variablesOf(mapping('environment')));
  const context = textOf(build.get('context')) || path.posix.dirname(textOf(build.get('file')));
  const dockerfile = pathFrom(
    `${context}/${path.posix.basename(source)}`,
    reader.fill(build.get('dockerfile')) || 'Dockerfile',
  );
  const aliases = [...mapping('networks').values()].flatMap((network) => itemsOf(fieldsOf(network).get('aliases')));
  const profiles = reader.fill('${COMPOSE_PROFILES}').split(',');
  const volumes = list('volumes').map((entry) => readVolume(reader, entry));
  const replicas = reader.fill(mapping('deploy').get('replicas') ?? fields.get('scale'));
  const isSet = ([key, value]: [unknown, unknown]): boolean =>
    key === 'network_mode' ? reader.fill(value) === 'host' : value !== false && value !== null;
  return {
    name,
    source,
    command,
    entrypoint,
    hosts: [name, ...list('container_name'), ...list('hostname'), ...aliases].map((host) =>
      reader.fill(host).toLowerCase(),
    ),
    isActive: list('profiles').length === 0 || list('profiles').some((each) => profiles.includes(reader.fill(each))),
    image: reader.fill(fields.get('image')),
    build:
      build.size === 0
        ? undefined
        : {
            context,
            dockerfile: path.posix.relative(`/${context}`, `/${dockerfile}`),
            target: reader.fill(build.get('target')),
          },
    variables: [...new Map(variables.map((each) => [`${each.name} ${String(each.isForBuild)}`, each])).values()],
    ports: ['ports', 'expose']
      .flatMap((key) => list(key).flatMap((entry) => readPort(reader, entry, key === 'ports')))
      .sort((a, b) => Number(NOT_HTTP.includes(a.target)) - Number(NOT_HTTP.includes(b.target))),
    volumes: [...new Map(volumes.map((volume) => [volume.target, volume])).values()],
    dependsOn: [...mapping('depends_on').keys(), ...list('links')].map((other) => textOf(other).replace(/:.*/s, '')),
    waitsFor: [...mapping('depends_on')].flatMap(([other, how]) =>
      fieldsOf(how).get('condition') === 'service_completed_successfully' ? textOf(other) : [],
    ),
    healthcheck: itemsOf(mapping('healthcheck').get('test'))
      .map((word) => interpolate(textOf(word), new Map()))
      .join(' '),
    replicas: /^\d+$/.test(replicas) ? Number(replicas) : undefined,
    isRouted: [...mapping('labels').keys()].some((label) => /^traefik\.http\.routers\.|^caddy$/.test(textOf(label))),
    fields: [...fields].filter(isSet).map(([key]) => textOf(key)),
    unusedKeys: findUnusedKeys(new Map([...fields].filter(([, value]) => value !== false)), KNOWN_KEYS),
    stopSeconds: toSeconds(reader.fill(fields.get('stop_grace_period'))),
  };
}

/** A service that stands alone would repeat one key of each group that it has in the usual file. */
const ESSENTIALS = [['ports', 'expose', 'labels'], ['environment', 'env_file'], ['depends_on']];

/** Whether a file for production only changes the usual one. */
function isOverride(production: ReadonlyMap<string, Fields>, usual: ReadonlyMap<string, Fields>): boolean {
  const lacksEssentials = ([name, fields]: [string, Fields]): boolean =>
    ESSENTIALS.some((keys) => keys.some((key) => usual.get(name)?.has(key)) && !keys.some((key) => fields.has(key)));
  // A file with a proxy of its own needs no ports for its app, but it still says what depends on what.
  const hasOwnLayout =
    [...production.keys()].some((name) => !usual.has(name)) &&
    [...production].some(([name, fields]) => usual.has(name) && fields.has('depends_on'));
  return !hasOwnLayout && [...production].some(lacksEssentials);
}

/**
 * A file for production is read alone if it is complete, and otherwise on top of the usual one. `names` are those at the top of the
 * folder. @throws ClusterError invalidInput
 */
export async function readCompose(
  read: Loader['read'],
  names: readonly string[],
): Promise<{ services: Service[]; leftOut: Note[] }> {
  const usual = USUAL.find((name) => names.includes(name));
  const production = names.find((name) => FOR_PRODUCTION.test(name));
  let files = [production ?? usual ?? []].flat();
  const leftOut: Note[] = [];
  const services: Service[] = [];
  if (files.length > 0) {
    const reader = await openReader(read, names, leftOut);
    let loaded = await loadServices(reader, files);
    const isComplete = (fields: Fields): boolean =>
      (fields.has('image') || fields.has('build')) &&
      [...fieldsOf(fields.get('depends_on')).keys()].every((other) => loaded.has(textOf(other)));
    // A file for development may name what lies outside the folder.
    const ofUsual =
      usual !== undefined && production !== undefined
        ? await loadServices(reader, [usual]).catch(() => undefined)
        : undefined;
    if (
      usual !== undefined &&
      (![...loaded.values()].every(isComplete) || (ofUsual !== undefined && isOverride(loaded, ofUsual)))
    ) {
      files = [...new Set([usual, ...files])];
      loaded = await loadServices(reader, files);
    }
    for (const file of files)
      leftOut.push(...noteUnusedKeys(findUnusedTopKeys(file, (await reader.read(file)) ?? ''), file));
    if (loaded.size === 0) throw invalidInput(`${files.join()} has no "services".`);
    for (const [name, fields] of loaded) services.push(await readService(reader, name, fields));
  }
  const used = new Set([...files, ...services.map(({ source }) => source)]);
  for (const source of names.filter((name) => ANY.test(name) && !used.has(name)))
    leftOut.push({ text: 'This Compose file, which is not read', source });
  return { services, leftOut };
}

export const isComposeFile = (name: string): boolean => USUAL.includes(name) || FOR_PRODUCTION.test(name);
