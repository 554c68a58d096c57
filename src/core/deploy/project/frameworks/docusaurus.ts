import { optionOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { Framework } from './framework';
import { hashedIn, pages, toBase } from './outputs';

export const docusaurus: Framework = {
  sign: '@docusaurus/core',
  node: {
    devServers: ['docusaurus start'],
    output: (project) => ({
      ...pages('build'),
      base: toBase(optionOf(configOf(project, 'docusaurus'), 'baseUrl')),
      hashed: hashedIn('assets'),
    }),
  },
};
