import { findPackage } from '../facts/code';
import { optionOf } from '../facts/manifest';
import type { Framework } from './framework';
import { singlePage, toBase } from './outputs';

export const angular: Framework = {
  sign: '@angular/core',
  build: (code) =>
    findPackage(code, '@angular/ssr') && {
      running: [
        "# Angular renders only for hosts and headers that it trusts. The router passes on only the app's own names, and sets these headers.",
        'ENV NG_ALLOWED_HOSTS="*" NG_TRUST_PROXY_HEADERS=x-forwarded-for,x-forwarded-host,x-forwarded-port,x-forwarded-proto',
      ],
    },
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
