/** In a file that the plan reads, each key that it does not use is listed, unless it is known to be harmless. */
import { joinNames } from '../../../model/format';
import { entriesOf } from './documents';

const MAX_NAMED = 30;

const childrenOf = (value: unknown): [string, unknown][] =>
  value instanceof Map ? [...value].map(([key, child]) => [String(key), child]) : entriesOf(value);

/** `known` are paths such as `deploy.replicas`, each with all below it. Lists don't appear in a path. */
export function findUnusedKeys(value: unknown, known: readonly string[], above = ''): string[] {
  const children = [value].flat().flatMap(childrenOf);
  const unused = children.flatMap(([key, child]) => {
    const name = above + key;
    if (known.includes(name) || child === null || /^(?:x-|\$schema$)/.test(key)) return [];
    return known.some((each) => each.startsWith(`${name}.`)) ? findUnusedKeys(child, known, `${name}.`) : name;
  });
  return [...new Set(unused)];
}

/** `owner` is a service, or empty for the file itself. */
export function noteUnusedKeys(keys: readonly string[], source: string, owner = '') {
  const names = joinNames(
    keys.map((key) => `"${key.slice(0, 100)}"`),
    MAX_NAMED,
  );
  const text = `Keys of ${owner || source} that are not used: ${names}`;
  return keys.length === 0 ? [] : [{ text, source }];
}
