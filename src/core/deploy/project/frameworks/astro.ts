import { findText, majorOf } from '../facts/code';
import { optionOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { Framework } from './framework';
import { pages, toBase, unfit } from './outputs';

export const astro: Framework = {
  sign: 'astro',
  warnings(code) {
    const inConfiguration = (pattern: RegExp) => findText(code, /^astro\.config\./, pattern);
    if (majorOf(code, 'astro') < 5 || inConfiguration(/allowedDomains/).length > 0) return undefined;
    const text =
      "Astro takes localhost for its address, so Astro.url is wrong, and it refuses forms that are sent without HTTPS. List the app's domains under security.allowedDomains.";
    return inConfiguration(/@astrojs\/node/).map(({ source }) => ({ text, source }));
  },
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
        : { ...pages(output), base: toBase(optionOf(config, 'base')), hashed: '_astro/' };
    },
  },
};
