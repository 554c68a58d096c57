/** The command of a Node server. It runs without npm, which would stay in memory beside it with about 50 MB. */
import type { Server } from '../code/outputs';
import { command, shellCommand } from './project';
import type { Code } from '../code/code';
import type { Manifest } from '../code/manifest';

/** The script's own text, or that of the script which it only calls. */
function lineOf({ line, script }: Server, { scripts }: Manifest): string {
  const called = /^(?:npm|pnpm|yarn|bun) (?:run )?([\w:-]+)$/.exec(line)?.[1] ?? '';
  const isAlias = Object.hasOwn(scripts, called);
  const hooks = [script ?? [], isAlias ? called : []].flat().flatMap((name) => scripts[`pre${name}`] ?? []);
  return [...hooks.map((hook) => `(${hook})`), isAlias ? (scripts[called] ?? '') : line].join(' && ');
}

/** `file` is present if Node runs that file and nothing else. */
export function planStart(
  start: Server,
  manifest: Manifest,
  code: Code,
): { readonly cmd: string; readonly file?: string } {
  const line = lineOf(start, manifest);
  // The image has no .env file, and Node would end without it.
  const file = /^node ([\w./-]+)$/.exec(line.replaceAll(/ --env-file[= ]\S+/g, ''))?.[1];
  if (file !== undefined) return { cmd: command('node', file), file };
  const needsNpm = [line, ...code.texts.values()].some((text) => /\bnpm_(?:package|config|lifecycle)_/.test(text));
  if (needsNpm && start.script !== undefined) return { cmd: command('npm', 'run', start.script) };
  const needsShell = !/^[\w./-]+(?: [\w ./:=@,-]*)?$/.test(line) || line.startsWith('exec ');
  return { cmd: needsShell ? shellCommand(line) : command(...line.split(/ +/)) };
}
