/** The files of this test. Each is JSON, and has the name of its case. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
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
    write(name: string, data: unknown): void {
      mkdirSync(path.dirname(fileOf(name)), { recursive: true });
      writeFileSync(fileOf(name), `${JSON.stringify(data, undefined, 2)}\n`);
    },
  };
}

/** What each case does. */
export const records = jsonFiles('records');
/** What version 0.8.0 left in the cluster and in the folder, for projects with a private app or with several apps. They are never renewed. */
export const states = jsonFiles('states');
