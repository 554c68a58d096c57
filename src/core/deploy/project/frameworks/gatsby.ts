import type { Framework } from './framework';
import { pages } from './outputs';

export const gatsby: Framework = {
  sign: 'gatsby',
  node: {
    devServers: ['gatsby develop', 'gatsby serve'],
    output: () => pages('public'),
  },
};
