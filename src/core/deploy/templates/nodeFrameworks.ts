/** What the build of a JavaScript framework makes: a server, or static files. */
import { expandScripts, optionOf, packagesOf, readConfig, type Manifest } from '../code/manifest';
import { misfit, pages, singlePage, toBase, type Misfit, type NodeApp } from '../code/outputs';
import type { Project } from '../code/project';
import { next } from '../frameworks/next';
import { svelteKit } from '../frameworks/svelteKit';

type Framework = (project: Project, build: string, manifest: Manifest) => NodeApp | Promise<NodeApp>;

/** By package. Frameworks come before the bundlers that they use. */
const FRAMEWORKS: Readonly<Record<string, Framework>> = {
  next: next.output,
  nuxt: (_, build) =>
    /\bgenerate\b|--prerender/.test(build) ? singlePage('.output/public') : { line: 'node .output/server/index.mjs' },
  '@sveltejs/kit': svelteKit.output,
  async astro(project) {
    const config = await readConfig(project, 'astro');
    const output = optionOf(config, 'outDir') ?? 'dist';
    if (config.includes('@astrojs/node') && optionOf(config, 'mode') !== 'middleware')
      return { line: `node ${output}/server/entry.mjs` };
    return /\badapter\b/.test(config) || optionOf(config, 'output') === 'server'
      ? misfit('an Astro app without a server of its own', 'Use @astrojs/node in standalone mode, then deploy again.')
      : { ...pages(output), base: toBase(optionOf(config, 'base')) };
  },
  '@react-router/dev': async (project) => routerApp('React Router', await readConfig(project, 'react-router')),
  '@remix-run/dev': async (project) => routerApp('Remix', await readConfig(project, 'vite')),
  '@tanstack/react-start': () => lacksStart('a TanStack Start app'),
  '@solidjs/start': () => ({ line: 'node .output/server/index.mjs' }),
  '@builder.io/qwik-city': () => lacksStart('a Qwik City app'),
  async '@angular/core'(project, _, { scripts }) {
    const config = await project.read('angular.json');
    const [script, line] = Object.entries(scripts).find(([name]) => name.startsWith('serve:ssr')) ?? [];
    if (script !== undefined && line !== undefined && optionOf(config, 'outputMode') !== 'static')
      return { line, script };
    const output = optionOf(config, 'outputPath') ?? 'dist';
    return { ...singlePage(`${output}/browser`, output), base: toBase(optionOf(config, 'baseHref')) };
  },
  'react-scripts': (_, __, { homepage }) => ({ ...singlePage('build'), base: toBase(homepage) }),
  '@docusaurus/core': async (project) => ({
    ...pages('build'),
    base: toBase(optionOf(await readConfig(project, 'docusaurus'), 'baseUrl')),
  }),
  gatsby: () => pages('public'),
  hexo: () => pages('public'),
  '@11ty/eleventy': () => pages('_site'),
  '@vue/cli-service': async (project) => singlePage(optionOf(await readConfig(project, 'vue'), 'outputDir')),
  async vite(project, build) {
    const config = await readConfig(project, 'vite');
    if (/\blib\s*:\s*\{/.test(config)) return misfit('a library that Vite builds', 'Deploy an app that uses it.');
    const option = (key: string): string | undefined =>
      new RegExp(`--${key}[= ](\\S+)`).exec(build)?.[1] ?? optionOf(config, key);
    const output = `${option('root') ?? '.'}/${option('outDir') ?? 'dist'}`;
    return { ...(option('appType') === 'mpa' ? pages : singlePage)(output), base: toBase(option('base')) };
  },
};

export const lacksStart = (kind: string): Misfit =>
  misfit(`${kind} without a command for production`, 'In package.json, add a start script that runs its server.');

const routerApp = (name: string, config: string): NodeApp =>
  /\bssr\s*:\s*false/.test(config)
    ? singlePage(`${optionOf(config, 'buildDirectory') ?? 'build'}/client`)
    : lacksStart(`a ${name} app`);

/** Undefined: the project has no build, or none by a known framework. */
export async function findFramework(project: Project, manifest: Manifest): Promise<NodeApp | undefined> {
  if (manifest.scripts['build'] === undefined) return undefined;
  const build = expandScripts(manifest.scripts['build'], manifest);
  const docs = /\b(vitepress|vuepress) build *(\w[\w/-]*)?/.exec(build);
  if (docs !== null) return pages(`./${docs[2] ?? ''}/.${docs[1] ?? ''}/dist`);
  // Many projects have Vite only for their tests.
  const usesVite = Object.values(manifest.scripts).some((script) => /\bvite\b.* build\b/.test(script));
  const [, framework] =
    Object.entries(FRAMEWORKS).find(([name]) =>
      name === 'vite' ? usesVite : name in packagesOf(manifest) || build.startsWith(`${name} `),
    ) ?? [];
  return await framework?.(project, build, manifest);
}
