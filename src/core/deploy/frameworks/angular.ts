import { optionOf } from '../facts/manifest';
import type { Framework } from './framework';
import { singlePage, toBase } from './outputs';

export const angular: Framework = {
  sign: '@angular/core',
  node: {
    devServers: ['ng serve'],
    siteBuild: 'ng build',
    output({ configs, manifest }) {
      const config = configs.get('angular.json') ?? '';
      const [script, line] = Object.entries(manifest.scripts).find(([name]) => name.startsWith('serve:ssr')) ?? [];
      if (script !== undefined && line !== undefined && optionOf(config, 'outputMode') !== 'static')
        return { line, script };
      const output = optionOf(config, 'outputPath') ?? 'dist';
      return { ...singlePage(`${output}/browser`, output), base: toBase(optionOf(config, 'baseHref')) };
    },
  },
};
