/** A front end makes its calls in components too, which `Code` leaves out because they say nothing about a server. */
import { findPackage, withoutComments, type Code } from './code';
import type { Project } from './project';

const LIBRARIES = 'vite react preact vue svelte solid-js astro next nuxt @angular/core';
const SOURCE = /(?<!\.(?:test|spec|stories|d))\.(?:[cm]?[jt]sx?|vue|svelte|astro)$/;
const LIMITS = { folders: 150, files: 400, characters: 4_000_000 } as const;

async function listComponents(project: Project, { files }: Code): Promise<string[]> {
  const found = files.filter((file) => /\.(?:vue|svelte|astro)$/.test(file));
  const waiting = files.filter((file) => /(?:^|\/)components$/.test(file));
  for (const folder of waiting)
    for (const name of await project.list(folder)) {
      if (SOURCE.test(name)) found.push(`${folder}/${name}`);
      else if (!/\.|^(?:node_modules|__tests__)$/.test(name) && waiting.length < LIMITS.folders)
        waiting.push(`${folder}/${name}`);
    }
  return found.slice(0, LIMITS.files);
}

/** The scripts of a project by their paths, with its components if it is a front end. */
export async function readPageTexts(project: Project, code: Code): Promise<Code['texts']> {
  const texts = new Map([...code.texts].filter(([file]) => SOURCE.test(file)));
  if (findPackage(code, LIBRARIES, true) === undefined) return texts;
  let characters = 0;
  for (const file of await listComponents(project, code)) {
    if (characters > LIMITS.characters) break;
    const text = await project.read(file);
    characters += text.length;
    texts.set(file, withoutComments(file, text.replaceAll('\r\n', '\n')));
  }
  return texts;
}
