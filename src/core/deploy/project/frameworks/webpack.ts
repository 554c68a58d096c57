import type { Framework } from './framework';

export const webpack: Framework = {
  sign: 'webpack',
  node: {
    devServers: ['webpack serve', 'webpack --watch', 'webpack-dev-server'],
    cache: { folder: 'node_modules/.cache' },
  },
};
