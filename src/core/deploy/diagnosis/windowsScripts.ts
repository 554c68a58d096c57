/** Git on Windows checks scripts out with CRLF line ends. Linux then looks for `/bin/sh\r`, and only says "No such file or directory". */
import path from 'node:path';
import { joinNames } from '../../model/format';
import type { FolderReader } from '../../ports/programs';

const MAX_READ = 200;
const CRLF_SHEBANG = /^#!.*\r\n/;
/** A script that has binary data after it, such as an installer, must not be converted. */
const BINARY = /[\0\uFFFD]{2}/;
const WORD = /[\p{L}\w./-]+/gu;
/** A word in the place of a command's program. */
const PROGRAM = /(?:^|[;&|:]|--|\b(?:RUN|CMD|ENTRYPOINT|exec)\b)[ \t["',]{0,40}([\p{L}\w.-]{0,200}\/[\p{L}\w./-]+)/gimu;

/**
 * The scripts with CRLF that the Dockerfile, the Procfile, package.json, app.json or the app's `commands` use, also through other
 * scripts. `sent` are the archive's names, and `commands` are lines as in a Procfile.
 */
export async function findWindowsScripts(
  folders: FolderReader,
  folder: string,
  sent: readonly string[],
  commands: readonly string[] = [],
): Promise<string[]> {
  const read = async (name: string): Promise<string> => (await folders.readText(folder, name).catch(() => '')) ?? '';
  const dockerfile = await read('Dockerfile');
  // The build converts them itself.
  if (/dos2unix|\b(?:sed|tr) .{0,40}\\r/.test(dockerfile)) return [];

  const mentioned = new Set(['Procfile', 'package.json', 'app.json']);
  const executed = new Set<string>();
  function noteCommands(text: string): void {
    const code = text.replaceAll(/^[ \t]*#.*/gm, '');
    for (const [word] of code.matchAll(WORD)) mentioned.add(path.posix.basename(word));
    for (const [, word = ''] of code.matchAll(PROGRAM)) executed.add(path.posix.basename(word));
  }
  noteCommands([dockerfile, ...commands].join('\n'));

  const own = sent.filter((name) => !/(?:^|\/)(?:node_modules|site-packages|vendor)\//.test(name));
  const texts = new Map<string, string>();
  while (texts.size < MAX_READ) {
    const name = own.find((each) => !texts.has(each) && mentioned.has(path.posix.basename(each)));
    if (name === undefined) break;
    const text = await read(name);
    texts.set(name, text);
    if (name.endsWith('package.json')) noteCommands(npmScripts(text));
    else if (name.endsWith('Procfile') || name === 'app.json' || isShellScript(name, text)) noteCommands(text);
  }
  // Python, Node and Ruby accept CRLF, so their scripts fail only when they are started through their first line.
  const fails = (name: string, text: string): boolean =>
    isShellScript(name, text)
      ? text.includes('\r\n')
      : CRLF_SHEBANG.test(text) && executed.has(path.posix.basename(name));
  const failing = new Set([...texts].flatMap(([name, text]) => (fails(name, text) ? name : [])));
  if (failing.size === 0) return [];

  // The other programs in bin/ explain no failure, but they would fail next, in a one-off command or when the app starts them.
  for (const name of own.filter((each) => /(?:^|\/)bin\/[^/]+$/.test(each)).slice(0, MAX_READ)) {
    const text = texts.get(name) ?? (await read(name));
    if (CRLF_SHEBANG.test(text) && !BINARY.test(text)) failing.add(name);
  }
  return [...failing];
}

const npmScripts = (packageJson: string): string =>
  (packageJson.match(/"(?:pre|post)?(?:start|build|install)[\w:]*"\s*:.*/g) ?? []).join('\n');

const isShellScript = (name: string, text: string): boolean =>
  !BINARY.test(text) && (name.endsWith('.sh') || /^#!.{0,80}\b(?:ba|da|a|z)?sh\b/.test(text));

export const describeWindowsScripts = (names: readonly string[]): string =>
  `${joinNames(names, 3)} ${names.length === 1 ? 'has' : 'have'} Windows line endings (CRLF), which keep a script from running on Linux. Convert the line endings to LF.`;
