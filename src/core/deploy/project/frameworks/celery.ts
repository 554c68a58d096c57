import path from 'node:path';
import { findText } from '../facts/code';
import type { Found, Framework } from './framework';

const MODULE = /^[\w/]+\.py$/;
const MAX_FACTORIES = 10;

const findFactories = (text: string): string[] =>
  text
    .split(/^def /m)
    .slice(1)
    .flatMap((body) => (body.includes('Celery(') ? (/^\w+/.exec(body)?.[0] ?? []) : []))
    .slice(0, MAX_FACTORIES);

/** `celery -A` needs a module that makes the object as it loads. */
function findModule(code: Found): string | undefined {
  const factories = findFactories(code.texts.get(code.source) ?? '');
  if (factories.length === 0) return code.source;
  const made = String.raw`(?:${['Celery', ...factories].join('|')})\(|extensions\[["']celery`;
  const assignment = new RegExp(String.raw`^\w+(?:: ?\w+)? ?= ?(?:[\w().]{1,80}\.)?(?:${made})`, 'm');
  const modules = findText(code, MODULE, assignment).map(({ source }) => source);
  return modules.includes(code.source) ? code.source : modules[0];
}

/** The folder at which imports start: the first one of the path, unless that is a package itself. */
function findRoot({ source, files }: Found, module: string): string {
  const top = /^\w+\/(?=\w+\/)/.exec(source)?.[0] ?? '';
  const isPackage = files.includes(`${top}__init__.py`) && !files.includes(`${top}manage.py`);
  return isPackage || !module.startsWith(top) ? '' : top;
}

export const celery: Framework = {
  sign: /^(?:\w+\/)?\w+\/celery(?:_app)?\.py$/,
  newest: ['celery', 5],
  worker(code) {
    const found = findModule(code);
    const module = found ?? code.source;
    const root = findRoot(code, module);
    const file = module.slice(root.length);
    return {
      command: `celery -A ${file.replace(/(?:\/__init__)?\.py$/, '').replaceAll('/', '.')} worker`,
      root,
      files: [file],
      tool: { python: 'celery' },
      caveat: found === undefined && `${path.posix.basename(file)} makes the Celery object only in a function`,
    };
  },
};
