import type { Project } from './project';

/** The names of Node's releases with long-term support, from version 4 on. */
const LTS_NAMES = 'argon boron carbon dubnium erbium fermium gallium hydrogen iron jod krypton lithium'.split(' ');

/** By Docker image: the files that pin its version, its name in .tool-versions, and the part of a version that the image's tag needs. */
const PINS = {
  node: { files: ['.nvmrc', '.node-version'], tool: /^node(?:js)?[ \t]+(\S+)/m, version: /^v?(\d{1,3})\b/ },
  python: {
    files: ['.python-version', 'runtime.txt'],
    tool: /^python[ \t]+(\S+)/m,
    version: /^(?:c?python[-@ =]*|v)?(\d\.\d{1,3})/i,
  },
};

export interface Pin {
  readonly file: string;
  /** Undefined: it is not understood, or it moves, as `lts/*` does. */
  readonly version: string | undefined;
}

/** The files of the project that pin a version, the one that counts first. */
export async function readPins(project: Pick<Project, 'read'>, image: keyof typeof PINS): Promise<Pin[]> {
  const pin = PINS[image];
  const pins: Pin[] = [];
  for (const file of [...pin.files, '.tool-versions']) {
    const pattern = pin.files.includes(file) ? /^[ \t]*([^\s#][^\n#]*)/m : pin.tool;
    const text = pattern.exec(await project.read(file))?.[1]?.trim();
    if (text === undefined) continue;
    const lts = image === 'node' ? LTS_NAMES.indexOf(text.toLowerCase().replace('lts/', '')) : -1;
    pins.push({ file, version: lts >= 0 ? `${4 + 2 * lts}` : pin.version.exec(text)?.[1] });
  }
  return pins;
}
