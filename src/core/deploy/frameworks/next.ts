import { findPackage } from '../facts/code';
import { optionOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { Framework } from './framework';
import { pages, toBase, unfit } from './outputs';

export const next: Framework = {
  sign: 'next',
  values: { NEXT_PUBLIC_APP_URL: 'address', NEXT_PUBLIC_SITE_URL: 'address', NEXT_PUBLIC_BASE_URL: 'address' },
  build: (code) => ({
    // The schema of t3-env would refuse placeholders. The app checks the real values when it starts.
    before: findPackage(code, '@t3-oss/env-nextjs', true) === undefined ? [] : ['ENV SKIP_ENV_VALIDATION=1'],
    // With the answers that the last build has fetched, a page would be rendered from old data.
    cache: { folder: '.next/cache', stale: 'fetch-cache' },
    withoutPages: {
      signs: 'Error occurred prerendering page|Failed to collect page data',
      // Versions that know the second mode put in the public values only then.
      command:
        'npx next build --experimental-build-mode compile && { ! npx next build --help | grep -q generate-env || npx next build --experimental-build-mode generate-env; }',
    },
  }),
  node: {
    devServers: ['next dev', 'next preview'],
    refusesSites: ['next start'],
    plainSteps: ['next build'],
    siteBuild: 'next build',
    generated: ['.next'],
    bundles: ['.next/server', '.next/static'],
    forStart: (line) =>
      line.includes('.next/standalone')
        ? {
            // Next.js leaves these files out of its standalone server.
            afterBuild:
              'mkdir -p public && cp -r public .next/standalone/ && cp -r .next/static .next/standalone/.next/',
            running: 'ENV HOSTNAME=0.0.0.0',
          }
        : undefined,
    output(project, build) {
      const config = configOf(project, 'next');
      if (optionOf(config, 'output') === 'export' || build.includes('next export'))
        return { ...pages('out', optionOf(config, 'distDir')), base: toBase(optionOf(config, 'basePath')) };
      return /["'`]export["'`]/.test(config)
        ? unfit(
            'a Next.js app that is exported only under a condition',
            'Give output a fixed value, or add a Dockerfile.',
          )
        : { line: 'next start' };
    },
  },
};
