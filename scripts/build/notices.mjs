/** The licences of the packages in a bundle, which require that each copy carries them. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { ROOT } from '../shared/root.mjs';

const PACKAGE = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;
/** A package that is published as a bundle has the code of its dependencies in its own files, so no input names them. */
const PREBUILT = /node_modules\/(?!.*node_modules).*\/bundle\//;
const LEGAL_FILE = /^(?:(?:un)?licen[cs]e|copying|notice|third.?party)(?!.*\.[cm]?[jt]s$)/i;

function noticeOf(folder) {
  const read = (name) =>
    readFileSync(path.resolve(ROOT, folder, name), 'utf8')
      .replaceAll('\r\n', '\n')
      .trim();
  const { name, version, license, author } = JSON.parse(read('package.json'));
  const files = readdirSync(path.resolve(ROOT, folder), { withFileTypes: true })
    .flatMap((file) => (file.isFile() && LEGAL_FILE.test(file.name) ? file.name : []))
    .sort();
  if (files.length === 0 && license === undefined) throw new Error(`${name} has no licence, so it can't be bundled.`);
  const stated = `The package has no licence file. It names the licence ${license}, and the author ${author?.name ?? author ?? 'is not named'}.`;
  return [`===== ${name} ${version} =====`, ...(files.length === 0 ? [stated] : files.map(read))].join('\n\n');
}

/** The folders of these packages and of all that they depend on. */
function withDependencies(folders) {
  const all = new Set(folders);
  for (const folder of all) {
    const manifest = path.resolve(ROOT, folder, 'package.json');
    for (const name of Object.keys(JSON.parse(readFileSync(manifest, 'utf8')).dependencies ?? {})) {
      const places = createRequire(manifest).resolve.paths(`${name}/package.json`);
      all.add(places.map((place) => path.join(place, name)).find(existsSync));
    }
  }
  return all;
}

const foldersOf = (files) => files.flatMap((file) => PACKAGE.exec(file)?.[1] ?? []);

/** Empty if these builds of esbuild have bundled no package. */
export function noticesOf(...metafiles) {
  const inputs = metafiles.flatMap(({ inputs }) => Object.keys(inputs));
  const folders = new Set([
    ...foldersOf(inputs),
    ...withDependencies(foldersOf(inputs.filter((file) => PREBUILT.test(file)))),
  ]);
  const notices = [...new Set([...folders].map(noticeOf))].sort();
  return notices.length === 0
    ? ''
    : `This software may include parts of the following packages.\n\n${notices.join('\n\n')}\n`;
}

/** The text of a program that is copied by itself, with its notices as a comment. */
export const withNotices = ({ outputFiles: [{ text }], metafile }) =>
  text + noticesOf(metafile).replaceAll(/^(?=.|\n)/gm, '// ');
