/** The licences of the packages in a bundle, which require that each copy carries them. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shared/root.mjs';

const PACKAGE = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;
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

/** Empty if these builds of esbuild have bundled no package. */
export function noticesOf(...metafiles) {
  const inputs = metafiles.flatMap(({ inputs }) => Object.keys(inputs));
  const folders = new Set(inputs.flatMap((file) => PACKAGE.exec(file)?.[1] ?? []));
  const notices = [...new Set([...folders].map(noticeOf))].sort();
  return notices.length === 0 ? '' : `This software includes the following packages.\n\n${notices.join('\n\n')}\n`;
}

/** The text of a program that is copied by itself, with its notices as a comment. */
export const withNotices = ({ outputFiles: [{ text }], metafile }) =>
  text + noticesOf(metafile).replaceAll(/^(?=.|\n)/gm, '// ');
