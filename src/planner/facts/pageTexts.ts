/** A front end makes its calls in components too, which `Code` leaves out because they say nothing about a server. */
import {
  findPackage,
  findUnwalked,
  withoutComments,
  type Code,
  type Unread,
} from '../../core/deploy/project/facts/code';
import type { Project } from '../../core/deploy/project/facts/project';
import { walk } from '../../core/deploy/source/walk';

const LIBRARIES = 'vite react preact vue svelte solid-js astro next nuxt @angular/core';
const SOURCE = /(?<!\.(?:test|spec|stories|d))\.(?:[cm]?[jt]sx?|vue|svelte|astro)$/;
const LIMITS = { folders: 150, files: 400, characters: 4_000_000 } as const;

async function listComponents(project: Project, { files }: Code) {
  const found = files.filter((file) => /\.(?:vue|svelte|astro)$/.test(file));
  const walked = await walk(project, {
    limits: LIMITS,
    from: files.filter((file) => /(?:^|\/)components$/.test(file)).map((folder) => `${folder}/`),
    enters: (name) => !/\.|^(?:node_modules|__tests__)$/.test(name),
  });
  const components = [...found, ...walked.names.filter((name) => SOURCE.test(name))];
  return { components, unread: await findUnwalked(project, walked, LIMITS, SOURCE) };
}

/** The scripts of a project by their paths, with its components if it is a front end. */
export async function readPageTexts(project: Project, code: Code): Promise<{ texts: Code['texts']; unread: Unread[] }> {
  const texts = new Map([...code.texts].filter(([file]) => SOURCE.test(file)));
  if (findPackage(code, LIBRARIES, true) === undefined) return { texts, unread: [] };
  const { components, unread } = await listComponents(project, code);
  let characters = 0;
  for (const [count, file] of components.entries()) {
    if (count === LIMITS.files || characters > LIMITS.characters)
      return { texts, unread: [...unread, { kind: 'manySources', source: file, limit: count }] };
    const text = await project.read(file);
    characters += text.length;
    texts.set(file, withoutComments(file, text.replaceAll('\r\n', '\n')));
  }
  return { texts, unread };
}
