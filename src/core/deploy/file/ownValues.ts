/** The values of `.env` that a deploy with the file offers to send. */
import path from 'node:path';
import { variableOf } from '../../model/databaseNames';
import { messageOf } from '../../model/errors';
import { REDIS_VARIABLE } from '../../model/redis';
import { parseEnvFile } from '../../parse/envFile';
import type { FolderReader } from '../../ports/programs';
import { buildOf, type DeclaredApp } from './appFile';
import { databasesOf } from './fields';

const ON_THIS_COMPUTER = /\blocalhost\b|\b127\.0\.0\.1\b|\bhost\.docker\.internal\b/;

/** Those of the app's own folder come before those beside the file. */
export async function readOwnValues(
  folders: FolderReader,
  top: string,
  app: DeclaredApp,
  warn: (text: string) => void,
) {
  const values = new Map<string, string>();
  for (const place of new Set(['', buildOf(app)?.place ?? ''])) {
    const file = path.posix.join(place, '.env');
    const found = await folders.readText(top, file).then(
      (text = '') => parseEnvFile(text.replace(/^\uFEFF/, ''), { skipsBareNames: true }),
      (error: unknown) => ({ problem: messageOf(error) }),
    );
    if ('problem' in found) warn(`${file} can't be read, so its values are not offered. ${found.problem}`);
    else for (const [name, value] of found.values) values.set(name, value);
  }
  return values;
}

/** What the file says comes first. Only a new app that is built from the folder gets the names that the file does not have. */
export function selectOwnValues(
  app: DeclaredApp,
  values: ReadonlyMap<string, string>,
  { asked, isNew }: { readonly asked: readonly string[]; readonly isNew: boolean },
): [name: string, value: string][] {
  const provided = ['PORT', ...databasesOf(app).map(variableOf), ...(app.redis === true ? [REDIS_VARIABLE] : [])];
  const isFree = (name: string): boolean =>
    isNew && app.image === undefined && !Object.hasOwn(app.env ?? {}, name) && !provided.includes(name);
  return [...values].filter(
    ([name, value]) => value !== '' && !ON_THIS_COMPUTER.test(value) && (asked.includes(name) || isFree(name)),
  );
}
