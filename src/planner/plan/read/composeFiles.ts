/** Loads Compose files, and merges their services as Compose does. Values are not interpolated yet, except for paths. */
import path from 'node:path';
import { isAlias, isCollection, isNode, isPair, isScalar, parseDocument, Scalar, type Node } from 'yaml';
import { invalidInput } from '../../../core/model/errors';
import { findUnusedKeys } from '../../../core/deploy/project/facts/unusedKeys';

export type Fields = ReadonlyMap<unknown, unknown>;

export interface Loader {
  /** Undefined if there is no such file. */
  read(file: string): Promise<string | undefined>;
  fill(value: unknown): string;
}

const LIMITS = { characters: 256_000, expanded: 2_000_000, aliases: 1000, services: 100, depth: 10 } as const;

export const fieldsOf = (value: unknown): Fields => (value instanceof Map ? value : new Map());
export const itemsOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value : value === undefined || value === null ? [] : [value];
export const textOf = (value: unknown): string =>
  ['string', 'number', 'bigint', 'boolean'].includes(typeof value) ? String(value) : '';

/** Measures the document with all aliases expanded, without expanding them. It also marks the keys of `!reset` and `!override`. */
function check(file: string, contents: unknown): void {
  const sizes = new Map<string, number>();
  let aliases = 0;
  const measure = (node: unknown): number => {
    if (isAlias(node)) return ++aliases > LIMITS.aliases ? Infinity : (sizes.get(node.source) ?? 0);
    if (isPair(node)) {
      const { tag } = isNode(node.value) ? node.value : ({} as Node);
      if (isScalar(node.key) && (tag === '!reset' || tag === '!override'))
        node.key.value = `!${textOf(node.key.value)}`;
      if (tag === '!reset') node.value = new Scalar(null);
      return measure(node.key) + measure(node.value);
    }
    if (!isScalar(node) && !isCollection(node)) return 0;
    // An alias inside its own anchor never ends.
    if (node.anchor !== undefined) sizes.set(node.anchor, Infinity);
    const parts: unknown[] = isScalar(node) ? [] : node.items;
    const size = parts.reduce<number>(
      (sum, item) => sum + measure(item),
      isScalar(node) ? textOf(node.value).length : 0,
    );
    if (node.anchor !== undefined) sizes.set(node.anchor, size + 10);
    return size + 10;
  };
  if (measure(contents) > LIMITS.expanded)
    throw invalidInput(`${file} has more than ${LIMITS.aliases} aliases, or they expand to more than 2 MB.`);
}

/** An error names the line, but never shows it: it may have a secret. */
function parse(file: string, text: string): Fields {
  if (text.length > LIMITS.characters) throw invalidInput(`${file} has more than ${LIMITS.characters} characters.`);
  const options = { merge: true, uniqueKeys: false, intAsBigInt: true, prettyErrors: false };
  const document = parseDocument(text.replaceAll(/\r\n?/g, '\n'), options);
  const [error] = document.errors;
  if (error !== undefined) {
    const line = text.replaceAll(/\r\n?/g, '\n').slice(0, error.pos[0]).split('\n').length;
    throw invalidInput(`Line ${line} of ${file} is not valid YAML.`);
  }
  check(file, document.contents);
  try {
    return fieldsOf(document.toJS({ mapAsMap: true, maxAliasCount: -1 }));
  } catch {
    throw invalidInput(`${file} has an alias without an anchor, or merges something that is not a mapping.`);
  }
}

/** Volumes, networks, secrets and configs count where a service names them. */
const TOP_KEYS = ['version', 'name', 'include', 'services', 'volumes', 'networks', 'secrets', 'configs'];
export const findUnusedTopKeys = (file: string, text: string): string[] => findUnusedKeys(parse(file, text), TOP_KEYS);

/** The path from the top of the folder. @throws ClusterError invalidInput */
export function pathFrom(file: string, given: string): string {
  const slashed = given.replaceAll('\\', '/');
  const joined = path.posix.join(path.posix.dirname(file), slashed).replace(/\/$/, '');
  if (/^[/~]|:/.test(slashed) || joined.split('/')[0] === '..')
    throw invalidInput(`${file} names a path outside the folder. Move that file into it, or deploy the folder above.`);
  return joined;
}

/** A list of `NAME=value`, or a mapping. */
function asMapping(value: unknown): Fields {
  if (!Array.isArray(value)) return fieldsOf(value);
  return new Map(value.map((item) => textOf(item).split(/=(.*)/s)).map(([name, given = null]) => [name, given]));
}

/** Gives each field its long form, so that two services can be merged. */
function normalize(loader: Loader, file: string, service: Fields): Fields {
  const pathOf = (value: unknown): string => pathFrom(file, loader.fill(value));
  const long = (key: string, value: unknown): unknown => {
    if (['environment', 'labels', 'depends_on'].includes(key)) return asMapping(value);
    if (key === 'env_file') return itemsOf(value).map((item) => pathOf(fieldsOf(item).get('path') ?? item));
    if (key !== 'build' || value === null) return value;
    const build = new Map(typeof value === 'string' ? [['context', value]] : fieldsOf(value));
    if (build.has('context')) build.set('context', pathOf(build.get('context')));
    return build.set('args', asMapping(build.get('args'))).set('file', file);
  };
  return new Map([...service].map(([key, value]) => [key, long(textOf(key).replace(/^!/, ''), value)]));
}

function merge(base: Fields, over: Fields): Fields {
  const merged = new Map(base);
  for (const [key, value] of over) {
    const name = textOf(key);
    const old = merged.get(key);
    if (name.startsWith('!')) {
      if (value === null) merged.delete(name.slice(1));
      else merged.set(name.slice(1), value);
    } else if (value instanceof Map) merged.set(key, merge(fieldsOf(old), value));
    else if (Array.isArray(value) && !['command', 'entrypoint', 'test'].includes(name))
      merged.set(key, [...new Set([...itemsOf(old), ...itemsOf(value)])]);
    else merged.set(key, value);
  }
  return merged;
}

/** The services of `files`, each with the field `file`. Later files override earlier ones. @throws ClusterError invalidInput */
export async function loadServices(loader: Loader, files: readonly string[]): Promise<ReadonlyMap<string, Fields>> {
  const documents = new Map<string, Fields>();
  async function load(file: string): Promise<Fields> {
    const text = await loader.read(file);
    if (text === undefined) throw invalidInput(`${file} does not exist, but a Compose file names it.`);
    const document = documents.get(file) ?? parse(file, text);
    documents.set(file, document);
    return document;
  }

  async function extended(file: string, name: unknown, depth = 0): Promise<Fields> {
    const found = fieldsOf((await load(file)).get('services')).get(name);
    if (found === undefined || depth > LIMITS.depth)
      throw invalidInput(`An "extends" in ${file} names a service that is missing, or that extends itself.`);
    const own = normalize(loader, file, fieldsOf(found));
    const base = own.get('extends');
    if (base === undefined) return own;
    const other = fieldsOf(base).get('file');
    const from = other === undefined ? file : pathFrom(file, loader.fill(other));
    return merge(await extended(from, loader.fill(fieldsOf(base).get('service') ?? base), depth + 1), own);
  }

  const services = new Map<string, Fields>();
  const added = new Set<string>();
  async function add(file: string): Promise<void> {
    if (added.has(file)) return;
    added.add(file);
    const document = await load(file);
    for (const entry of itemsOf(document.get('include')))
      for (const other of itemsOf(fieldsOf(entry).get('path') ?? entry)) await add(pathFrom(file, loader.fill(other)));
    for (const name of fieldsOf(document.get('services')).keys()) {
      const old = services.get(textOf(name)) ?? new Map([['file', file]]);
      services.set(textOf(name), merge(old, await extended(file, name)));
      if (services.size > LIMITS.services) throw invalidInput(`${file} has more than ${LIMITS.services} services.`);
    }
  }
  for (const file of files) await add(file);
  return services;
}
