import { optionOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { Framework } from './framework';
import { hashedIn, pages, singlePage, toBase, unfit } from './outputs';

export const vite: Framework = {
  sign: 'vite',
  node: {
    devServers: [/vite(?! build)/],
    plainSteps: ['vite build'],
    siteBuild: 'vite build',
    // Many projects have Vite only for their tests.
    builds: ({ manifest }) => Object.values(manifest.scripts).some((script) => /\bvite\b.* build\b/.test(script)),
    output(project, build) {
      const config = configOf(project, 'vite');
      if (/\blib\s*:\s*\{/.test(config)) return unfit('a library that Vite builds', 'Deploy an app that uses it.');
      const option = (key: string): string | undefined =>
        new RegExp(`--${key}[= ](\\S+)`).exec(build)?.[1] ?? optionOf(config, key);
      const output = `${option('root') ?? '.'}/${option('outDir') ?? 'dist'}`;
      const kind = option('appType') === 'mpa' ? pages : singlePage;
      return { ...kind(output), base: toBase(option('base')), hashed: hashedIn('assets') };
    },
  },
};
