import type { Pin } from './pins';

/** A major version of Node, or a major and a minor one of Python. */
type Version = readonly number[];

/** The characters of a range that count. */
export const MAX_RANGE = 200;

const TERM = /(>=|<=|~=|==|!=|[<>^~=])?\s*v?(\d[\d.]*)/g;

/** Compares as far as both go. */
const compare = (a: Version, b: Version): number =>
  a.map((part, index) => part - (b[index] ?? part)).find((difference) => difference !== 0) ?? 0;

/** Assumes the latest release of `version`, because that is what its Docker image contains. */
function allows(version: Version, sign: string, bound: Version): boolean {
  const order = compare(version, bound);
  const isFiner = bound.length > version.length;
  if (sign === '>=' || sign === '^' || (sign === '~=' && !isFiner))
    return order >= 0 && (sign === '>=' || version[0] === bound[0]);
  if (sign === '>') return order > 0 || (order === 0 && isFiner);
  if (sign === '<') return order < 0;
  if (sign === '<=') return order <= 0;
  return sign === '!=' ? order !== 0 || isFiner : order === 0;
}

const numbers = (text: string): Version => text.split('.').filter(Boolean).map(Number);

/** The first of `offered` that a range of npm, pip or Poetry allows, such as `>=18 <21 || 22.x`. Undefined: none. */
export function chooseVersion(offered: readonly string[], range: string): string | undefined {
  const choices = range
    .replaceAll(/(\d[\d.]{0,12}) - /g, '>=$1 <=')
    .split('||')
    .map((choice) => [...choice.matchAll(TERM)]);
  return offered.find((version) =>
    choices.some((terms) => terms.every(([, sign = '', bound = '']) => allows(numbers(version), sign, numbers(bound)))),
  );
}

/** Whether a package's range, such as `==1.24.3`, `<2` or `^4.0.3`, allows this release or a later one. */
export function reaches(range: string, release: string): boolean {
  const wanted = numbers(release);
  const allowsLater = ([, sign = '', text = '']: RegExpMatchArray): boolean => {
    const bound = numbers(text);
    // The parts of the bound that an update keeps.
    const kept = { '^': bound[0] === 0 ? 2 : 1, '~': 2, '~=': bound.length - 1 }[sign] ?? bound.length;
    const isOpen = /^[~^]/.test(sign) || text.endsWith('.');
    const order = compare(isOpen ? bound.slice(0, kept) : [...bound, 0, 0], isOpen ? wanted : [...wanted, 0, 0]);
    return /^[>!]/.test(sign) || (sign === '<' ? order > 0 : order >= 0);
  };
  const choices = range.slice(0, MAX_RANGE).split('||');
  return !/^[\s\d.,|<>=!~^*x]*$/.test(range) || choices.some((choice) => [...choice.matchAll(TERM)].every(allowsLater));
}

/** Whether a range of npm allows exactly this release. A range such as `1.2` means `1.2.x`. */
export const satisfies = (range: string, release: string): boolean =>
  reaches(range.replace(/^\d+(?:\.\d+)?$/, '$&.x'), release) &&
  chooseVersion([release], range.slice(0, MAX_RANGE).replaceAll(/[~^]/g, '>=')) !== undefined;

/** The version in the tag of a language's image. */
export interface ImageVersion {
  readonly version: string;
  /** False: the project asks for one that is not known. */
  readonly isVersionMet: boolean;
  /** Why it was chosen, if the project does not ask for it and it is not the default. */
  readonly reason?: 'oldPackages' | { readonly file: string };
  /** The pins that are not understood, or that the project's own range excludes. */
  readonly ignoredPins?: readonly Pin[];
  /** The version that the project would get, if its package manager ran on it. */
  readonly tooOldForManager?: string;
}

/** The versions that still get security fixes, as of January 2027. Those of Node 22 end that April, and those of Python 3.11 in October. */
const MAINTAINED = { Node: '22 || 24 || >=26', Python: '>=3.11', Go: '>=1.26' };
export type Language = keyof typeof MAINTAINED;

export const isMaintained = (language: Language, version: string): boolean =>
  chooseVersion([version], MAINTAINED[language]) !== undefined;
