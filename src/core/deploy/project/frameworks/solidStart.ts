import type { Framework } from './framework';

export const solidStart: Framework = {
  sign: '@solidjs/start',
  node: {
    output: () => ({ line: 'node .output/server/index.mjs' }),
  },
};
