/** The Dockerfile's own commands run in a folder. test/cluster/builds/templates asks nginx itself. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { it, type TestContext } from 'node:test';
import { folderOf, planIn, type Files } from './plans';

const words = (text: string): string[] => text.split(/\s+/);
const empty = (folder: string, names: readonly string[]): Files =>
  Object.fromEntries(names.map((name) => [`${folder}/${name}`, '']));
const project = (tool: string, build: string): Files => ({
  'package.json': JSON.stringify({ scripts: { build }, dependencies: { [tool]: '1' } }),
});
const VITE = project('vite', 'vite build');

async function dockerfileIn(folder: string): Promise<string> {
  const { dockerfile, refusals } = await planIn(folder);
  return dockerfile || assert.fail(refusals);
}

/** Which of the built files browsers may keep. */
async function kept(t: TestContext, files: Files, built: readonly string[]): Promise<string[]> {
  const folder = await folderOf(t, { ...files, ...empty('../site', built) });
  const steps = (await dockerfileIn(folder)).replaceAll('\\\n', '').matchAll(/^RUN (.*\/tmp\/sent.*)/gm);
  for (const [, step = ''] of steps) {
    const inFolder = step.replaceAll(/\/tmp\/sent|\/site|\/hashed|\/app\b/g, (name) =>
      name === '/app' ? '$HOME/shop' : `$HOME${name.replace('/tmp', '')}`,
    );
    execFileSync('sh', ['-c', inFolder], { cwd: folder, env: { ...process.env, HOME: `${folder}/..` } });
  }
  return built.filter((name) => existsSync(`${folder}/../hashed/${name}`));
}

for (const [tool, build, hashed, others] of [
  [
    'vite',
    'vite build',
    'assets/index-Bq3xT9aK.js assets/index-4e3f1a2b.js assets/team-Dab_-x-9.jpg assets/logo-CaseOk12.png',
    'index-Bq3xT9aK.js _astro/a.Bq3xT9aK.css assets/Profile2.js assets/vendor-firebase.js assets/a-Bq3xT9aK.html',
  ],
  ['vitepress', 'vitepress build', 'assets/chunks/theme.Bq3xT9aK.js assets/a.md.Bq3xT9aK.lean.js', 'hashmap.json'],
  [
    'react-scripts',
    'react-scripts build',
    'static/js/787.8f3a2b1c.chunk.js static/media/logo.6ce24c58023cc2f8fd88fe9d219db6c6.svg',
    'assets/index-Bq3xT9aK.js',
  ],
  ['next', 'next build && next export', '_next/static/chunks/a.js', '_next/static/v1/_buildManifest.js'],
  ['nuxt', 'nuxt generate', '_nuxt/Bq3xT9aK.js _nuxt/a.Bq3xT9aK.css', '_nuxt/builds/latest.json _nuxt/manifest.json'],
  ['astro', 'astro build', '_astro/a.Bq3xT9aK_Z1x.webp', 'assets/index-Bq3xT9aK.js'],
] as const)
  it(`Browsers may keep only what ${tool} has hashed in its own folder`, async (t) => {
    assert.deepEqual(await kept(t, project(tool, build), words(`${hashed} ${others}`)), words(hashed));
  });

it('Browsers may keep no file that the build has only copied or converted', async (t) => {
  const own = ['assets/team-Lynn-Fry.jpg', 'assets/our team/app-pdfToPNG.js', 'assets/photo-20240101.jpg'];
  const files = { ...VITE, ...empty('public', own), 'node_modules/fonts/Roboto-BlkCndIt.ttf': '' };
  const hashed = 'assets/our photo-Bq3xT9aK.jpg';
  const built = [...own, 'assets/Roboto-BlkCndIt.ttf', 'assets/team-Lynn-Fry.webp', hashed];
  assert.deepEqual(await kept(t, files, built), [hashed]);
});

it('A build without hashed files succeeds', async (t) => {
  assert.deepEqual(await kept(t, VITE, ['index.html']), []);
});

it("A site without a bundler's folder gives no file a long lifetime", async (t) => {
  for (const files of [project('@angular/core', 'ng build'), { 'index.html': '' }])
    assert.doesNotMatch(await dockerfileIn(await folderOf(t, files)), /max-age/);
});
