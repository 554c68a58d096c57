import { findPackage, type Code, caveatOfVersion } from '../facts/code';
import { isPlainPath } from '../facts/project';
import { alembic } from './alembic';
import { angular } from './angular';
import { astro } from './astro';
import { authJs } from './authJs';
import { celery } from './celery';
import { createReactApp } from './createReactApp';
import { django } from './django';
import { docusaurus } from './docusaurus';
import { drizzle } from './drizzle';
import { eleventy } from './eleventy';
import { fastApi } from './fastApi';
import { flask } from './flask';
import type { ForNode, Framework, Knowledge } from './framework';
import { gatsby } from './gatsby';
import { hexo } from './hexo';
import { knex } from './knex';
import { laravel } from './laravel';
import { next } from './next';
import { nuxt } from './nuxt';
import { payload } from './payload';
import { phoenix } from './phoenix';
import { prisma } from './prisma';
import { qwikCity } from './qwikCity';
import { rails } from './rails';
import { reactRouter, remix } from './reactRouter';
import { solidStart } from './solidStart';
import { spring } from './spring';
import { strapi } from './strapi';
import { streamlit } from './streamlit';
import { svelteKit } from './svelteKit';
import { tanStackStart } from './tanStackStart';
import { typeOrm } from './typeOrm';
import { vite } from './vite';
import { vitePress } from './vitePress';
import { vueCli } from './vueCli';
import { webpack } from './webpack';

/** Where two have an output, a server, a migration, a worker or uploads, the first counts. So frameworks come before the bundlers that they use. */
export const FRAMEWORKS: readonly Framework[] = [
  django,
  streamlit,
  fastApi,
  flask,
  alembic,
  celery,
  rails,
  laravel,
  phoenix,
  spring,
  payload,
  strapi,
  vitePress,
  next,
  nuxt,
  svelteKit,
  astro,
  reactRouter,
  remix,
  tanStackStart,
  solidStart,
  qwikCity,
  angular,
  createReactApp,
  docusaurus,
  gatsby,
  hexo,
  eleventy,
  vueCli,
  vite,
  webpack,
  authJs,
  prisma,
  drizzle,
  typeOrm,
  knex,
];

/** What all frameworks list under one key of `node`. */
export const listedForNode = <Item>(listOf: (node: ForNode) => readonly Item[] | Item | undefined): Item[] =>
  FRAMEWORKS.flatMap(({ node = {} }) => listOf(node) ?? []);

/** Gives what the project's frameworks say about one subject, each with the file by which it was recognized. */
export function recognize(code: Code, dockerfile = '') {
  const found = FRAMEWORKS.flatMap((framework) => {
    const { sign } = framework;
    const source =
      typeof sign === 'string'
        ? findPackage(code, sign, true)?.source
        : code.files.find((file) => isPlainPath(file) && sign.test(file));
    if (source === undefined) return [];
    return { framework, code: { ...code, dockerfile, source, root: source.slice(0, source.lastIndexOf('/') + 1) } };
  });
  return <Key extends keyof Knowledge>(
    key: Key,
  ): { value: Knowledge[Key]; source: string; caveat: string | undefined }[] =>
    found.flatMap(({ framework, code: own }) => {
      const field: unknown = framework[key];
      const value = (typeof field === 'function' ? (field as (code: unknown) => unknown)(own) : field) as
        Knowledge[Key] | undefined;
      return value === undefined
        ? []
        : { value, source: own.source, caveat: framework.newest && caveatOfVersion(code, ...framework.newest) };
    });
}

export type FrameworkLookup = ReturnType<typeof recognize>;
