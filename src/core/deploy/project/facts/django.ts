import path from 'node:path';
import type { Project } from './project';

export interface DjangoFacts {
  /** The path of manage.py. */
  readonly manage: string;
  /** Its folder. Empty at the top. */
  readonly folder: string;
  /** The package with wsgi.py and asgi.py. */
  readonly module: string;
  /** The module of the settings that the server loads. */
  readonly settings: string;
  /** The text of all settings, without comments. */
  readonly text: string;
}

const MAX_SETTINGS_FILES = 20;

const settingsIn = (text: string): string | undefined =>
  /DJANGO_SETTINGS_MODULE["'],\s*["']([\w.]+)["']/.exec(text)?.[1];

/** `sources`: texts by the names of their files. */
export async function readDjango(
  project: Project,
  sources: ReadonlyMap<string, string>,
): Promise<DjangoFacts | undefined> {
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
  return { manage, folder, module, settings, text };
}
