import type { Framework } from './framework';
import { pages } from './outputs';

export const hexo: Framework = {
  sign: 'hexo',
  node: {
    output: () => pages('public'),
  },
};
