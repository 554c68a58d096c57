/** A server such as gunicorn runs neither a file's main block nor the commands of Flask, and many projects create their tables there. */
import path from 'node:path';

/** A statement at the top of a file, such as a function with its decorators. */
interface Block {
  readonly file: string;
  readonly text: string;
}

interface PythonSetup extends Block {
  readonly command: string;
}

type Sources = readonly (readonly [file: string, text: string])[];

const BLOCK_START = /^(?=(?:async )?def |class |if |with |try:|@|[a-z_][\w.]{0,80}(?:\(| =))(?<!^@.{0,200}\n)/m;
const COMMAND = /^@(?:click|app\.cli)\.command\((?:name=)?(?:["']([\w-]+)["'])?/;
const ON_REQUEST = /^@[\w.]+\.(?:command|route|get|post)\b/;
/** It has no quotes, so it is safe within those of a command. */
const PLAIN_CALL = /^[ \t]{1,16}([\w.]{1,80}\([\w=., ]{0,80}\))[ \t]*$/gm;

const blocksOf = (sources: Sources): Block[] =>
  sources.flatMap(([file, code]) =>
    file.endsWith('.py') ? code.split(BLOCK_START).map((text) => ({ file, text })) : [],
  );

const functionOf = ({ text }: Block): string | undefined => /^(?:async )?def (\w+)/m.exec(text)?.[1];

const isUnusedMain = ({ file, text }: Block, start: string): boolean =>
  text.startsWith('if __name__') && !start.includes(path.posix.basename(file));

/** Leaves what may run when `start` starts the app. Files in other languages stay whole. */
export function withoutUnusedPython(sources: Sources, start: string): Sources {
  const run = blocksOf(sources).filter((block) => !isUnusedMain(block, start) && !ON_REQUEST.test(block.text));
  const code = [start, 'create_app', ...run.map(({ text }) => text)].join('\n');
  const names = new Set(code.replaceAll(/\bdef \w+|\bimport .*/g, '').match(/\w+/g));
  const used = run.filter((block) => !/^(?:async )?def /.test(block.text) || names.has(functionOf(block) ?? ''));
  const usedIn = (file: string): string => used.flatMap((block) => (block.file === file ? block.text : [])).join('');
  return sources.map(([file, text]) => [file, file.endsWith('.py') ? usedIn(file) : text]);
}

function commandOfMain({ file, text }: Block, call: string): string {
  const context = /\bwith (\w+\.app_context\(\))/.exec(text)?.[1];
  const steps = [
    `from ${file.slice(0, -'.py'.length).replaceAll('/', '.')} import *`,
    /\b\w{1,40} = create_app\(\)/.exec(text)?.[0],
    context && `${context}.push()`,
    call,
  ];
  return `python -c '${steps.filter(Boolean).join('; ')}'`;
}

/** The commands that run only the part of such a block for which `createsTables` holds. */
export function findPythonSetups(
  sources: Sources,
  start: string,
  createsTables: (code: string) => boolean,
): PythonSetup[] {
  const blocks = blocksOf(sources).filter(({ file }) => /^[\w/]+\.py$/.test(file));
  const functions = new Map(
    blocks.filter(({ text }) => createsTables(text)).map((block) => [functionOf(block), block.text]),
  );
  const flaskApp = /\b[a-z_][\w.]{0,80}:[a-z_]\w{0,80}/.exec(start)?.[0];

  return blocks.flatMap((block) => {
    const { file } = block;
    const calls = [...block.text.matchAll(PLAIN_CALL)].map(([, call = '']) => {
      return { call, text: functions.get(/(\w+)\(/.exec(call)?.[1] ?? '') ?? call };
    });
    const creating = calls.find(({ text }) => createsTables(text));
    if (creating === undefined) return [];
    if (isUnusedMain(block, start)) return { file, text: creating.text, command: commandOfMain(block, creating.call) };
    const declared = COMMAND.exec(block.text);
    const name = declared && (declared[1] ?? functionOf(block)?.replaceAll('_', '-'));
    if (!name || flaskApp === undefined || /reset|drop|test/.test(name)) return [];
    return { file, text: block.text + creating.text, command: `FLASK_APP=${flaskApp} flask ${name}` };
  });
}
