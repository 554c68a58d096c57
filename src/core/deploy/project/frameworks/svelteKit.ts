import { ALL_PUBLIC } from '../../../model/apps/buildVariables';
import { findText } from '../facts/code';
import { optionOf, packagesOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { Framework } from './framework';
import { pages, singlePage, toBase, unfit } from './outputs';

export const svelteKit: Framework = {
  sign: '@sveltejs/kit',
  // A Dockerfile of the user's own may get the values from an ARG, a secret or a file.
  edits: (code) =>
    findText(code, /./, /["']\$env\/static\/private["']/)
      .filter(() => code.dockerfile.includes(ALL_PUBLIC))
      .map(({ place }) => ({
        text: `$env/static/private copies variables into the image, but a build has no secrets. Write import { env } from '$env/dynamic/private', and read env.NAME.`,
        source: place,
      })),
  build: {
    running: [
      // Without the header, SvelteKit assumes HTTPS and refuses each form that is sent over HTTP.
      'ENV PROTOCOL_HEADER=x-forwarded-proto',
      '# Uploads may have up to 32 MB, and not only 512 kB.',
      `ENV BODY_SIZE_LIMIT=${32 * 2 ** 20}`,
    ],
  },
  node: {
    plainSteps: ['svelte-kit sync'],
    generated: ['.svelte-kit'],
    output(project) {
      const config = configOf(project, 'svelte') + configOf(project, 'vite');
      const adapter = /adapter-(\w+)/.exec(`${config} ${Object.keys(packagesOf(project.manifest)).join(' ')}`)?.[1];
      if (adapter === 'node') return { line: `node ${optionOf(config, 'out') ?? 'build'}/index.js` };
      if (adapter !== 'static')
        return unfit(
          'a SvelteKit app whose adapter builds for other hosts',
          'Use @sveltejs/adapter-node or @sveltejs/adapter-static, then deploy again.',
        );
      const kind = /^(?:200|index)\.html$/.test(optionOf(config, 'fallback') ?? '') ? singlePage : pages;
      return {
        ...kind(optionOf(config, 'pages'), 'build'),
        base: toBase(optionOf(config, 'base')),
        hashed: '_app/immutable/',
      };
    },
  },
};
