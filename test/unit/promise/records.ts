/** The files of this test. Each is JSON, and has the name of its case. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const FOLDER = 'test/fixtures/promise';

/** The paths below `folder` that have this ending, without it. */
export function listFiles(folder: string, ending: string): string[] {
  const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
  return names
    .filter((name) => name.endsWith(ending))
    .map((name) => name.slice(0, -ending.length).replaceAll(path.sep, '/'))
    .sort();
}

function jsonFiles(folder: string) {
  const fileOf = (name: string): string => path.join(FOLDER, folder, `${name}.json`);
  return {
    list: (): string[] => listFiles(path.join(FOLDER, folder), '.json'),
    has: (name: string): boolean => existsSync(fileOf(name)),
    read: (name: string): unknown => JSON.parse(readFileSync(fileOf(name), 'utf8')),
    remove: (name: string): void => rmSync(fileOf(name), { force: true }),
    write(name: string, data: unknown): void {
      mkdirSync(path.dirname(fileOf(name)), { recursive: true });
      writeFileSync(fileOf(name), `${JSON.stringify(data, undefined, 2)}\n`);
    },
  };
}

/** What the last release did in each case. */
export const records = jsonFiles('records');
/** What the last release left in the cluster and in the folder, for each project with a private app or with several apps. */
export const states = jsonFiles('states');
/** The results that differ on purpose, in one file for each area. */
export const corrections = jsonFiles('corrected');

export const readRecordedVersion = (): string => (jsonFiles('').read('release') as { version: string }).version;
