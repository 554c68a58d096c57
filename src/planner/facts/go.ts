import { isPlain, type Project } from '../../core/deploy/project/facts/project';
import type { SqlFile } from '../../core/deploy/sql/sqlFile';
import { readTableFiles } from './tableFiles';

export interface GoFacts {
  /** The text of go.mod. */
  readonly module: string;
  /** The usual folders that have a package `main`, with the texts of its files. */
  readonly programs: readonly { readonly folder: string; readonly texts: readonly string[] }[];
  readonly sql: readonly SqlFile[];
}

const MAX_FILES = 50;

export async function readGo(project: Project): Promise<GoFacts | undefined> {
  const module = await project.read('go.mod');
  if (module === '') return undefined;
  const below = (await project.list('cmd')).filter(isPlain).slice(0, MAX_FILES);
  const programs = [];
  for (const folder of ['.', ...below.map((name) => `./cmd/${name}`), './cmd', './src', './server']) {
    const files = (await project.list(folder)).filter((name) => name.endsWith('.go') && !name.endsWith('_test.go'));
    const all = await Promise.all(files.slice(0, MAX_FILES).map((name) => project.read(`${folder}/${name}`)));
    const texts = all.filter((text) => /^package main\b/m.test(text) && !/^\/\/go:build (?:ignore|tools)/m.test(text));
    if (texts.length > 0) programs.push({ folder, texts });
  }
  return { module, programs, sql: (await readTableFiles(project)).sql };
}
