import type { FolderReader } from '../ports/deployTools';
import { go } from './go';
import { node } from './node';
import { textOf, type Draft, type Project } from './project';
import { python } from './python';
import { site } from './site';

/** The files that a folder lacks for a deploy. */
export interface NewFiles extends Pick<Draft, 'kind' | 'dockerfile' | 'notes'> {
  /** Absent: the folder has one. */
  readonly dockerignore?: string;
  /** What the folder's own .dockerignore lets into the image, but should not. */
  readonly letIn: readonly string[];
}

/** `.git` is never sent, but `docker build` would take it. */
const IGNORED = ['.env*', '**/.env*', '**/*.env', '.git', '**/.git', 'node_modules', '**/node_modules'];
const MAX_FOLDERS = 100;

/** One for each kind of app that the folder may be, the likeliest first. */
export async function draftDockerfiles(folders: FolderReader, folder: string): Promise<NewFiles[]> {
  const project: Project = {
    names: new Set(await folders.list(folder, '.')),
    list: (name) => folders.list(folder, name).catch(() => []),
    read: async (name) => (await folders.readText(folder, name).catch(() => undefined)) ?? '',
  };
  // Apps in other languages often have a package.json for their pages, so Node leads only if nothing else is listed.
  const isPython = ['requirements.txt', 'pyproject.toml', 'Pipfile'].some((name) => project.names.has(name));
  const templates = isPython ? [go, python, node, site] : [go, node, python, site];
  const drafts = (await Promise.all(templates.map((template) => template(project)))).filter((one) => one !== undefined);
  const hasList = ['.dockerignore', 'Dockerfile.dockerignore'].some((name) => project.names.has(name));
  const letIn = hasList ? await folders.selectSent(folder, await listUnwanted(project)) : [];
  return drafts.map(({ ignored, ...draft }) => ({
    ...draft,
    letIn,
    ...(hasList ? {} : { dockerignore: textOf(...IGNORED, ...ignored) }),
  }));
}

/** At the top and one folder below. `.env` counts before it exists. */
async function listUnwanted(project: Project): Promise<string[]> {
  const inner = [...project.names].filter((name) => !/^(?:\.|node_modules$)/.test(name)).slice(0, MAX_FOLDERS);
  const below = await Promise.all(inner.map(async (name) => (await project.list(name)).map((one) => `${name}/${one}`)));
  return [...new Set(['.env', ...project.names, ...below.flat()])].filter(
    (name) =>
      /(?:^|\/)(?:\.env[^/]*|[^/]*\.env|node_modules)$/.test(name) && !/\.(?:example|sample|template)$/.test(name),
  );
}
