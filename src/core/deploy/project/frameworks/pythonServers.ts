/** How Python's frameworks are served. */
import { findPackage, type Code } from '../facts/code';
import { unfit, type Unfit } from './outputs';

export interface PythonServer {
  /** The framework's name. */
  readonly name: string;
  /** A line for the shell. */
  readonly line: string;
  /** The packages that the line runs, which the app need not list. */
  readonly packages: readonly string[];
  /** Lines of the Dockerfile after the code is copied. */
  readonly steps?: readonly string[];
  /** If these steps fail with this sign, the image does without them, and starts with this line. */
  readonly withoutSteps?: { readonly sign: RegExp; readonly reason: string; readonly line: string } | undefined;
  /** What the user must see to, as markdown. */
  readonly notes?: readonly string[];
}

type Program = Pick<PythonServer, 'line' | 'packages'>;

export const gunicorn = (folder: string, app: string): Program => ({
  line: `exec gunicorn --bind 0.0.0.0:$PORT --threads 4${folder === '' ? '' : ` --chdir ${folder}`} ${app}`,
  packages: ['gunicorn'],
});

/** uvicorn refuses WebSockets without a library for them. */
export const uvicorn = (folder: string, app: string): Program => ({
  line: `exec uvicorn --host 0.0.0.0 --port $PORT${folder === '' ? '' : ` --app-dir ${folder}`} ${app}`,
  packages: ['uvicorn', 'wsproto'],
});

export interface AppObject {
  /** The folder from which the module is imported. Empty at the top. */
  readonly folder: string;
  /** `MODULE:NAME`. */
  readonly target: string;
  /** The name is that of a function which makes the app. */
  readonly isFactory: boolean;
}

/** `src` is no part of a module's name, unless the app imports it as a package. */
function isBelowSrc(file: string, text: string): boolean {
  const isPackage =
    /^(?:from|import) src\b/m.test(text) ||
    file === 'src/__init__.py' ||
    (/^src\/[^/]+$/.test(file) && /^from \./m.test(text));
  return file.startsWith('src/') && !isPackage;
}

/** The app that a file makes of this class, as in `app = Flask(__name__)`. */
export function findAppObject(className: string, file: string, text: string): AppObject | undefined {
  const variable = new RegExp(String.raw`^(\w+)(?::[ \w.]+)? *= *(?:\w+\.)?${className}\(`, 'm').exec(text)?.[1];
  const name = variable ?? /^(app|application) *= *\w+\(/m.exec(text)?.[1];
  const called = name ?? /^def (create_app|make_app)\(/m.exec(text)?.[1];
  if (called === undefined || !new RegExp(String.raw`\b${className}\(`).test(text)) return undefined;
  const folder = isBelowSrc(file, text) ? 'src' : '';
  const module = file
    .slice(folder === '' ? 0 : 'src/'.length)
    .replace(/(?:\/__init__)?\.py$/, '')
    .replaceAll('/', '.');
  return { folder, target: `${module}:${called}`, isFactory: name === undefined };
}

/** For a project whose start was not recognized. Undefined if it lists no web server either. */
export function lacksKnownStart(code: Code): Unfit | undefined {
  const servers = 'gunicorn uvicorn hypercorn daphne granian waitress';
  const found = findPackage(code, servers) ?? findPackage(code, 'django flask fastapi');
  if (found === undefined) return undefined;
  const line = /uvicorn|hypercorn|daphne|fastapi/.test(found.name)
    ? 'uvicorn app.main:app --host 0.0.0.0 --port $PORT'
    : 'gunicorn shop.wsgi --bind 0.0.0.0:$PORT';
  return unfit(
    `a Python project that lists ${found.name}, but its files don't show how it starts`,
    `Add a Procfile with a line such as "web: ${line}", or a Dockerfile.`,
  );
}
