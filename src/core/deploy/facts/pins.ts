import type { Project } from './project';

/** The names of Node's releases with long-term support, from version 4 on. */
const LTS_NAMES = 'argon boron carbon dubnium erbium fermium gallium hydrogen iron jod krypton lithium'.split(' ');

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
