import { findPackage } from '../code/code';
import { optionOf, readConfig } from '../code/manifest';
import { misfit, pages, toBase } from '../code/outputs';
import type { Framework } from './framework';

export const next = {
  sign: 'next',
  values: { NEXT_PUBLIC_APP_URL: 'address', NEXT_PUBLIC_SITE_URL: 'address', NEXT_PUBLIC_BASE_URL: 'address' },
  build: (code) => ({
    // The schema of t3-env would refuse placeholders. The app checks the real values when it starts.
    before: findPackage(code, '@t3-oss/env-nextjs', true) === undefined ? [] : ['ENV SKIP_ENV_VALIDATION=1'],
    // With the answers that the last build has fetched, a page would be rendered from old data.
    cache: { folder: '.next/cache', stale: 'fetch-cache' },
    // This renders no page in advance. Versions that know the second mode put in the public values only then.
    withoutDatabase:
      'npx next build --experimental-build-mode compile && { ! npx next build --help | grep -q generate-env || npx next build --experimental-build-mode generate-env; }',
  }),
  output: async (project, build) => {
    const config = await readConfig(project, 'next');
    if (optionOf(config, 'output') === 'export' || build.includes('next export'))
      return { ...pages('out', optionOf(config, 'distDir')), base: toBase(optionOf(config, 'basePath')) };
    return /["'`]export["'`]/.test(config)
      ? misfit(
          'a Next.js app that is exported only under a condition',
          'Give output a fixed value, or add a Dockerfile.',
        )
      : { line: 'next start' };
  },
} satisfies Framework;
