import type { Framework } from './framework';
import { hashedIn, pages } from './outputs';

const BUILD = /\b(vitepress|vuepress) build *(\w[\w/-]*)?/;

/** VitePress and its predecessor VuePress. */
export const vitePress: Framework = {
  sign: 'vitepress vuepress',
  node: {
    devServers: ['vitepress dev', 'vitepress preview'],
    builds: (_, build) => BUILD.test(build),
    output(_, build) {
      const [, tool = '', folder = ''] = BUILD.exec(build) ?? [];
      return { ...pages(`./${folder}/.${tool}/dist`), hashed: hashedIn('assets') };
    },
  },
};
