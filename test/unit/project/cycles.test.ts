import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import ts from 'typescript';

/** Every source file with the source files that it imports, types included. */
function readImports(folders: readonly string[]): Map<string, string[]> {
  const files = folders.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.(ts|mjs)$/.test(name))
      .map((name) => path.join(folder, name)),
  );
  const known = new Set(files);
  return new Map(
    files.map((file) => [
      file,
      ts
        .preProcessFile(readFileSync(file, 'utf8'))
        .importedFiles.flatMap(({ fileName }) => {
          const imported = path.join(path.dirname(file), fileName);
          return [imported, `${imported}.ts`, path.join(imported, 'index.ts')];
        })
        .filter((imported) => known.has(imported)),
    ]),
  );
}

/** One cycle for each place where the search comes back to a file that it has not left yet. */
function findCycles(imports: ReadonlyMap<string, readonly string[]>): string[] {
  const cycles: string[] = [];
  const done = new Set<string>();
  const visit = (file: string, trail: readonly string[]): void => {
    const start = trail.indexOf(file);
    if (start >= 0) cycles.push([...trail.slice(start), file].join(' → '));
    if (start >= 0 || done.has(file)) return;
    for (const imported of imports.get(file) ?? []) visit(imported, [...trail, file]);
    done.add(file);
  };
  for (const file of imports.keys()) visit(file, []);
  return cycles;
}

/** Pairs of folders that import each other. */
function findMutual(imports: ReadonlyMap<string, readonly string[]>): string[] {
  const arrows = [...imports].flatMap(([file, all]) => all.map((each) => [path.dirname(file), path.dirname(each)]));
  const known = new Set(arrows.map((arrow) => arrow.join(' ↔ ')));
  const mutual = arrows.filter(([from = '', to = '']) => from < to && known.has(`${to} ↔ ${from}`));
  return [...new Set(mutual.map((arrow) => arrow.join(' ↔ ')))];
}

describe('import cycles', () => {
  for (const folder of ['src', 'scripts']) {
    it(`No two folders in ${folder} import each other`, () => assert.deepEqual(findMutual(readImports([folder])), []));
  }
  for (const folder of ['src', 'scripts', 'practice/src']) {
    it(`No files in ${folder} import each other in a circle`, () => {
      assert.deepEqual(findCycles(readImports([folder])), []);
    });
  }
});
