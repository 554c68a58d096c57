import type { Framework } from './framework';
import { hashedIn, singlePage, toBase } from './outputs';

export const createReactApp: Framework = {
  sign: 'react-scripts',
  node: {
    devServers: ['react-scripts start', 'craco start', 'react-app-rewired start'],
    siteBuild: 'react-scripts build',
    cache: { folder: 'node_modules/.cache' },
    output: ({ manifest }) => ({ ...singlePage('build'), base: toBase(manifest.homepage), hashed: hashedIn('static') }),
  },
};
