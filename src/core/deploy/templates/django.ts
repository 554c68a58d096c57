import path from 'node:path';
import type { Project } from '../code/project';
import { findPythonReads } from '../code/reads';

export interface Django {
  /** The folder of manage.py. Empty at the top. */
  readonly folder: string;
  /** The package with wsgi.py and asgi.py. */
  readonly module: string;
  /** Whether it uses Channels, whose WebSockets gunicorn can't serve. */
  readonly isAsync: boolean;
  /** Absent: the app needs no collected static files. */
  readonly collect?: {
    readonly settings: string;
    readonly command: string;
    /** Assignments that let the settings load during a build, which has no configuration. */
    readonly placeholders: readonly string[];
  };
  readonly notes: readonly string[];
}

const MAX_SETTINGS_FILES = 20;

const settingsIn = (text: string): string | undefined =>
  /DJANGO_SETTINGS_MODULE["'],\s*["']([\w.]+)["']/.exec(text)?.[1];

/** `sources`: texts by the names of their files. */
export async function findDjango(project: Project, sources: ReadonlyMap<string, string>): Promise<Django | undefined> {
  const [manage = '', script = ''] =
    [...sources].find(([file, text]) => file.endsWith('manage.py') && settingsIn(text) !== undefined) ?? [];
  const named = settingsIn(script);
  if (named === undefined) return undefined;
  const folder = manage.split('/').slice(0, -1).join('/');
  const pathOf = (module: string): string => path.posix.join(folder, ...module.split('.'));
  const module = named.replace(/\.settings\b.*|\.\w+$/, '');
  // manage.py often names the settings for development.
  const settings = settingsIn(await project.read(`${pathOf(module)}/wsgi.py`)) ?? named;
  const group = pathOf(`${module}.settings`);
  const parts = (await project.list(group)).slice(0, MAX_SETTINGS_FILES).map((name) => `${group}/${name}`);
  const files = [`${pathOf(settings)}.py`, `${group}.py`, ...parts];
  const text = (await Promise.all(files.map((file) => project.read(file)))).join('\n').replaceAll(/^[ \t]*#.*/gm, '');
  const usesHelper = /django_(?:on_)?heroku/.test(text);
  const collects = usesHelper || (text.includes('STATIC_ROOT') && /whitenoise|ManifestStaticFiles/i.test(text));
  const command = `python ${manage} collectstatic --noinput`;
  return {
    folder,
    module,
    isAsync: text.includes('ASGI_APPLICATION') && /["'](?:channels|daphne)["']/.test(text),
    ...(collects && { collect: { settings, command, placeholders: placeholdersFor(text) } }),
    notes: [
      "Django answers only for the names in `ALLOWED_HOSTS`: add the app's address.",
      ...(collects ? [] : ['Django serves no static files in production: use WhiteNoise, and set `STATIC_ROOT`.']),
    ],
  };
}

/** Optional values stay unset, because they may turn on a service such as S3. */
function placeholdersFor(settings: string): string[] {
  const names = findPythonReads(settings).flatMap(({ name, hasDefault, isRequired }) => {
    const isNeeded = isRequired || (/SECRET_KEY|DATABASE_URL|PORT$/.test(name) && !hasDefault);
    // Settings often choose their storage of static files by DEBUG.
    return name.endsWith('DEBUG') || isNeeded ? [name] : [];
  });
  if (/\benv\.db(?:_url)?\(\)/.test(settings)) names.push('DATABASE_URL');
  return [...new Set(names)].map((name) => `${name}=${placeholder(name)}`);
}

function placeholder(name: string): string {
  if (/(?:DATABASE|DB)_UR[LI]$/.test(name)) return 'sqlite://:memory:';
  if (/(?:REDIS|CACHE|BROKER)_URL$/.test(name)) return 'redis://localhost';
  // 0 is valid as a text, a number, a boolean and a list.
  return name.endsWith('_DSN') ? '' : '0';
}
