/** The command of a Node server. It runs without npm, which would stay in memory beside it with about 50 MB. */
import type { Code } from '../../core/deploy/project/facts/code';
import type { Manifest } from '../../core/deploy/project/facts/manifest';
import { withoutEnvFile } from '../../core/deploy/project/facts/node';
import type { Server } from '../../core/deploy/project/frameworks/outputs';

export interface Start {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** Present if Node runs this file and nothing else. */
  readonly file?: string;
}

/** The script's own text, or that of the script which it only calls. */
function lineOf({ line, script }: Server, { scripts }: Manifest): string {
  const called = /^(?:npm|pnpm|yarn|bun) (?:run )?([\w:-]+)$/.exec(line)?.[1] ?? '';
  const isAlias = Object.hasOwn(scripts, called);
  const hooks = [script ?? [], isAlias ? called : []].flat().flatMap((name) => scripts[`pre${name}`] ?? []);
  return [...hooks.map((hook) => `(${hook})`), isAlias ? (scripts[called] ?? '') : line].join(' && ');
}

export function chooseStart(server: Server, manifest: Manifest, code: Code): Start {
  const line = lineOf(server, manifest);
  // The image has no .env file, and Node would end without it.
  const file = /^node ([\w./-]+)$/.exec(withoutEnvFile(line))?.[1];
  if (file !== undefined) return { words: ['node', file], file };
  const needsNpm = [line, ...code.texts.values()].some((text) => /\bnpm_(?:package|config|lifecycle)_/.test(text));
  if (needsNpm && server.script !== undefined) return { words: ['npm', 'run', server.script] };
  const needsShell = !/^[\w./-]+(?: [\w ./:=@,-]*)?$/.test(line) || line.startsWith('exec ');
  return { words: needsShell ? ['sh', '-c', line] : line.split(/ +/) };
}
