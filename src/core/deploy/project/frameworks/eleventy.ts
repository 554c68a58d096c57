import type { Framework } from './framework';
import { pages } from './outputs';

export const eleventy: Framework = {
  sign: '@11ty/eleventy',
  node: {
    devServers: [/\S*eleventy --serve/],
    output: () => pages('_site'),
  },
};
