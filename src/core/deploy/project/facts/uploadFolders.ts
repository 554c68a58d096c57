/** Finds the folders into which a Node app's code writes uploads. */
import path from 'node:path';
import type { Code } from './code';

const HANDLES_UPLOADS = /\bmulter\b|\bformidable\b|\breq(?:uest)?\.files?\b/;
/** Each is followed by an expression for a folder. */
const BEFORE_FOLDER = /\bdestination\b[^]{0,300}?\(\s{0,40}null,|\b(?:dest|destination|uploadDir):/g;
const BEFORE_FILE = /\b(?:writeFile|writeFileSync|createWriteStream|toFile|mv)\(/g;
/** A text in quotes, a name, or any other character. */
const TOKEN = /(["'`]).*?\1|process\.cwd\(\)|process\.env\.\w+ ?(?:\|\||\?\?)|[\w.]+|\S/g;
const ADDS_NOTHING = /^(?:(?:path\.)?(?:join|resolve)|process\.env.*[|?]|[+()])$/;
/** Stands for a part of a path that only the running app knows. */
const UNKNOWN = '*';
const LIMITS = { expression: 200, constants: 2, writes: 10 } as const;

/** The tokens of the expression that begins at `start`. */
function tokensAt(text: string, start: number): string[] {
  const tokens: string[] = [];
  const [line = ''] = text
    .slice(start, start + LIMITS.expression)
    .trimStart()
    .split(/(?<![(,])\n/);
  let depth = 0;
  for (const [token] of line.matchAll(TOKEN)) {
    if (depth === 0 && ',;)}'.includes(token)) break;
    if (token === '(') depth++;
    if (token === ')') depth--;
    tokens.push(token);
  }
  return tokens;
}

/** Follows the usual ways to write a path, such as `path.join(__dirname, '..', FOLDER)`. */
function pathAt(file: string, text: string, start: number, constants = 0): string {
  function valueOf(token: string): string {
    if (/^["'`]/.test(token))
      return token.slice(1, -1).replaceAll(/\$\{([^}]*)\}/g, (_, name: string) => valueOf(name));
    if (ADDS_NOTHING.test(token)) return '';
    if (token === ',') return '/';
    if (token === 'process.cwd()') return '.';
    // TypeScript may run from its build's folder, which is as deep as that of its source.
    if (token === '__dirname') return path.posix.dirname(file.replace(/^src(?=\/.*ts$)/, UNKNOWN));
    if (!/^\w+$/.test(token) || constants >= LIMITS.constants) return UNKNOWN;
    const declared = new RegExp(String.raw`\b(?:const|let|var) ${token} ?=`).exec(text);
    return declared === null ? UNKNOWN : pathAt(file, text, declared.index + declared[0].length, constants + 1);
  }
  return tokensAt(text, start).map(valueOf).join('');
}

/** A path up to its first unknown part. Empty if no folder is known. */
function knownFolderOf(whole: string): string {
  const [known = ''] = /^\/?(?:[\w.-]+\/)*/.exec(path.posix.normalize(whole)) ?? [];
  return known.replace(/^\.\/$|\/$/, '');
}

/** The paths are absolute, or start at the app's folder. */
export function findUploadFolders({ texts }: Code): string[] {
  const handlers = [...texts].filter(([file, text]) => /\.[cm]?[jt]s$/.test(file) && HANDLES_UPLOADS.test(text));
  const paths = handlers.flatMap(([file, text]) => {
    const after = (pattern: RegExp): string[] =>
      [...text.matchAll(pattern)]
        .slice(0, LIMITS.writes)
        .map((found) => pathAt(file, text, found.index + found[0].length));
    return [...after(BEFORE_FOLDER).map((folder) => `${folder}/`), ...after(BEFORE_FILE)];
  });
  return paths.map(knownFolderOf).filter((folder) => folder !== '');
}
