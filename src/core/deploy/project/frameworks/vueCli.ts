import { optionOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { Framework } from './framework';
import { singlePage } from './outputs';

export const vueCli: Framework = {
  sign: '@vue/cli-service',
  node: {
    devServers: ['vue-cli-service serve'],
    cache: { folder: 'node_modules/.cache' },
    output: (project) => singlePage(optionOf(configOf(project, 'vue'), 'outputDir')),
  },
};
