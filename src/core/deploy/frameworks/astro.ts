import { optionOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { Framework } from './framework';
import { pages, toBase, unfit } from './outputs';

export const astro: Framework = {
  sign: 'astro',
  node: {
    devServers: ['astro dev', 'astro preview'],
    plainSteps: ['astro build'],
    siteBuild: 'astro build',
    output(project) {
      const config = configOf(project, 'astro');
      const output = optionOf(config, 'outDir') ?? 'dist';
      if (config.includes('@astrojs/node') && optionOf(config, 'mode') !== 'middleware')
        return { line: `node ${output}/server/entry.mjs` };
      return /\badapter\b/.test(config) || optionOf(config, 'output') === 'server'
        ? unfit('an Astro app without a server of its own', 'Use @astrojs/node in standalone mode, then deploy again.')
        : { ...pages(output), base: toBase(optionOf(config, 'base')) };
    },
  },
};
