import { findPackage, type Code, doubtVersion } from '../code/code';
import { isPlain } from '../code/project';
import { alembic } from './alembic';
import { authJs } from './authJs';
import { celery } from './celery';
import { django } from './django';
import { drizzle } from './drizzle';
import type { Framework, Knowledge } from './framework';
import { knex } from './knex';
import { laravel } from './laravel';
import { next } from './next';
import { payload } from './payload';
import { phoenix } from './phoenix';
import { prisma } from './prisma';
import { rails } from './rails';
import { spring } from './spring';
import { strapi } from './strapi';
import { svelteKit } from './svelteKit';
import { typeOrm } from './typeOrm';
import { nuxt } from './nuxt';

/** Where two have a migration, a worker or uploads, the first counts. */
const FRAMEWORKS: readonly Framework[] = [
  django,
  alembic,
  celery,
  rails,
  laravel,
  phoenix,
  spring,
  payload,
  strapi,
  next,
  nuxt,
  svelteKit,
  authJs,
  prisma,
  drizzle,
  typeOrm,
  knex,
];

/** Gives what the project's frameworks say about one subject, each with the file by which it was recognized. */
export function recognize(code: Code, dockerfile = '') {
  const found = FRAMEWORKS.flatMap((framework) => {
    const { sign } = framework;
    const source =
      typeof sign === 'string'
        ? findPackage(code, sign, true)?.source
        : code.files.find((file) => isPlain(file) && sign.test(file));
    if (source === undefined) return [];
    return { framework, code: { ...code, dockerfile, source, root: source.slice(0, source.lastIndexOf('/') + 1) } };
  });
  return <Key extends keyof Knowledge>(
    key: Key,
  ): { value: Knowledge[Key]; source: string; doubt: string | undefined }[] =>
    found.flatMap(({ framework, code: own }) => {
      const field: unknown = framework[key];
      const value = (typeof field === 'function' ? (field as (code: unknown) => unknown)(own) : field) as
        Knowledge[Key] | undefined;
      return value === undefined
        ? []
        : { value, source: own.source, doubt: framework.newest && doubtVersion(code, ...framework.newest) };
    });
}

export type FrameworkLookup = ReturnType<typeof recognize>;
