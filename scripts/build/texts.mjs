/**
 * README and CHANGELOG as VS Code shows them on the extension's page. There a picture needs an https: or data: address, and a relative
 * link does nothing. So the README's pictures are embedded, and the pages that it links follow it in the same text.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const LINK = /(!?)\[([^\]]*)\]\(([^)\s]+)\)/g;
const isAbsolute = (target) => /^[a-z]+:/i.test(target);
const resolve = (file, target) => path.posix.join(path.posix.dirname(file), target);

/** The pages in docs/development are for contributors, and are not packaged. */
const PAGE_OF_MANUAL = /^docs\/[^/]+\.md$/;

/** The end of the address that GitHub gives a heading. */
const slug = (heading) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');

const anchor = (file, fragment) =>
  `page-${path.posix.basename(file, '.md').toLowerCase()}${fragment ? `-${fragment}` : ''}`;

/** Joins Markdown files. Links between them lead to anchors; other relative links become plain text. */
function join(root, files, picturesUrl) {
  const pictures = new Map();
  const anchors = new Set();
  const wanted = new Map();

  const changeLink = (file, words, target) => {
    if (isAbsolute(target)) return `[${words}](${target})`;
    const [name, fragment] = target.split('#');
    const page = name === '' ? file : resolve(file, name);
    if (!files.includes(page)) return words;
    const id = anchor(page, fragment);
    wanted.set(id, `${target} in ${file}`);
    return `[${words}](#${id})`;
  };

  const changePicture = (file, words, target) => {
    const name = resolve(file, target);
    if (picturesUrl !== undefined) return `![${words}](${picturesUrl.replace(/\/$/, '')}/${name})`;
    // A picture takes about 140 KiB of the package: only those of the first file are embedded.
    if (file === files[0]) {
      const data = readFileSync(path.join(root, name)).toString('base64');
      pictures.set(name, `data:image/${path.extname(name).slice(1)};base64,${data}`);
    }
    return pictures.has(name) ? `![${words}][${name}]` : '';
  };

  const changeLine = (file, line) => {
    const [, level, title] = /^(#+) (.*)$/.exec(line) ?? [];
    if (level !== undefined) {
      const id = anchor(file, level === '#' ? undefined : slug(title));
      anchors.add(id);
      return `${level} <a id="${id}"></a>${title}`;
    }
    const changed = line.replace(LINK, (_, isPicture, words, target) =>
      isPicture ? changePicture(file, words, target) : changeLink(file, words, target),
    );
    // A row of a table of links of which none is left.
    return line.startsWith('| [') && !changed.includes('](') ? undefined : changed;
  };

  const texts = files.map((file) => {
    let isCode = false;
    const lines = readFileSync(path.join(root, file), 'utf8').trim().split('\n');
    return lines
      .map((line) => {
        if (line.trimStart().startsWith('```')) isCode = !isCode;
        return isCode ? line : changeLine(file, line);
      })
      .filter((line) => line !== undefined)
      .join('\n');
  });
  for (const [id, link] of wanted) if (!anchors.has(id)) throw new Error(`No heading for the link ${link}`);
  const definitions = [...pictures].map(([name, data]) => `[${name}]: ${data}\n`);
  return [texts.join('\n\n---\n\n'), ...definitions].join('\n\n');
}

/** Writes both texts into `folder`. With `picturesUrl`, the public address of `root`, pictures are linked instead of embedded. */
export function writeTexts(root, folder, picturesUrl) {
  const readme = readFileSync(path.join(root, 'README.md'), 'utf8');
  const linked = [...readme.matchAll(LINK)].map(([, , , target]) => target.split('#')[0]);
  const manual = linked.filter((target) => PAGE_OF_MANUAL.test(target));
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'README.md'), join(root, ['README.md', ...new Set(manual)], picturesUrl));
  writeFileSync(path.join(folder, 'CHANGELOG.md'), join(root, ['CHANGELOG.md']));
}
