import type { Project } from '../code/project';

/** A major version of Node, or a major and a minor one of Python. */
type Version = readonly number[];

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

/** The first of `offered` that a range of npm, pip or Poetry allows, such as `>=18 <21 || 22.x`. Undefined: none. */
export function chooseVersion(offered: readonly string[], range: string): string | undefined {
  const numbers = (text: string): Version => text.split('.').filter(Boolean).map(Number);
  const choices = range
    .replaceAll(/(\d[\d.]{0,12}) - /g, '>=$1 <=')
    .split('||')
    .map((choice) => [...choice.matchAll(TERM)]);
  return offered.find((version) =>
    choices.some((terms) => terms.every(([, sign = '', bound = '']) => allows(numbers(version), sign, numbers(bound)))),
  );
}

/** The names of Node's releases with long-term support, from version 4 on. */
const LTS_NAMES = 'argon boron carbon dubnium erbium fermium gallium hydrogen iron jod krypton'.split(' ');

/** By Docker image: the files that pin its version, its name in .tool-versions, and the part of a version that the image's tag needs. */
const PINS = {
  node: { files: ['.nvmrc', '.node-version'], tool: /^node(?:js)?[ \t]+(\S+)/m, version: /^v?(\d{1,3})\b/ },
  python: {
    files: ['.python-version', 'runtime.txt'],
    tool: /^python[ \t]+(\S+)/m,
    version: /^(?:c?python[-@]?)?(\d\.\d{1,3})/,
  },
};

/** The version that a file of the project pins. Undefined: none, or one that moves, such as `lts/*`. */
export async function readPin(
  project: Pick<Project, 'read'>,
  image: keyof typeof PINS,
): Promise<{ readonly file: string; readonly version: string } | undefined> {
  const pin = PINS[image];
  for (const file of [...pin.files, '.tool-versions']) {
    const word = (pin.files.includes(file) ? /^[ \t]*([^\s#]+)/m : pin.tool).exec(await project.read(file))?.[1];
    if (word === undefined) continue;
    const lts = LTS_NAMES.indexOf(word.toLowerCase().replace('lts/', ''));
    const version = lts >= 0 ? `${4 + 2 * lts}` : pin.version.exec(word)?.[1];
    return version === undefined ? undefined : { file, version };
  }
  return undefined;
}

export const unmetVersionNote = (language: string, version: string): string =>
  `No version of ${language} that the extension knows fits what the project asks for, so this Dockerfile uses ${version}. Change its \`FROM\` if the app needs another.`;
