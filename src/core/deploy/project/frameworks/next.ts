import { findPackage, type Code } from '../facts/code';
import { optionOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { BuildWithoutPages, Framework } from './framework';
import { pages, toBase, unfit } from './outputs';

const MODE = '--experimental-build-mode';

function isAtLeast(code: Code, wantedMajor: number, wantedMinor: number): boolean {
  const [major = 0, minor = 0] = findPackage(code, 'next', true)?.range?.match(/\d+/g)?.map(Number) ?? [];
  return major > wantedMajor || (major === wantedMajor && minor >= wantedMinor);
}

const hasModes = (code: Code): boolean => isAtLeast(code, 14, 2);
/** Since version 15.3, the public variables are put in by a mode of their own. */
const hasModeForVariables = (code: Code): boolean => isAtLeast(code, 15, 3);

function buildWithoutPages(code: Code): BuildWithoutPages {
  const { build: script = '', postbuild, 'heroku-postbuild': ofHeroku } = code.scripts;
  const [lastStep] = /\bnext build(?: --[\w-]{1,40}){0,9}$/.exec(script) ?? [];
  const takesOption = lastStep !== undefined && postbuild === undefined && ofHeroku === undefined;
  const direct = `npx ${lastStep ?? 'next build'} ${MODE}`;
  // The standalone server is copied before it gets the public variables.
  const isStandalone = Object.values(code.scripts).some((line) => line.includes('.next/standalone'));
  return {
    sign: /Error occurred prerendering page|Failed to collect page data/,
    isReliable: takesOption && hasModes(code) && !isStandalone,
    commands(build) {
      const separator = build.startsWith('npm ') ? ' --' : '';
      return [
        takesOption ? `${build}${separator} ${MODE} compile` : `${build} || ${direct} compile`,
        hasModeForVariables(code)
          ? `${direct} generate-env`
          : `${direct} generate-env || echo "Only Next.js 15.3 and later need this."`,
      ];
    },
  };
}

export const next: Framework = {
  sign: 'next',
  values: { NEXT_PUBLIC_APP_URL: 'address', NEXT_PUBLIC_SITE_URL: 'address', NEXT_PUBLIC_BASE_URL: 'address' },
  build: (code) => ({
    // The schema of t3-env would refuse placeholders. The app checks the real values when it starts.
    before: findPackage(code, '@t3-oss/env-nextjs', true) === undefined ? [] : ['ENV SKIP_ENV_VALIDATION=1'],
    // With the answers that the last build has fetched, a page would be rendered from old data.
    cache: { folder: '.next/cache', stale: 'fetch-cache' },
    withoutPages: buildWithoutPages(code),
  }),
  node: {
    devServers: ['next dev', 'next preview'],
    refusesSites: ['next start'],
    plainSteps: ['next build'],
    siteBuild: 'next build',
    generated: ['.next'],
    bundles: ['.next/server', '.next/static'],
    forStart(line) {
      if (!line.includes('.next/standalone')) return undefined;
      // In a workspace, the server is in a folder such as apps/web below that one.
      const server = /\.next\/standalone\/[\w/-]{1,100}\/(?=server\.js)/.exec(line)?.[0] ?? '.next/standalone/';
      return {
        // Next.js leaves these files out of its standalone server.
        afterBuild: `mkdir -p public && cp -r public ${server} && cp -r .next/static ${server}.next/`,
        running: 'ENV HOSTNAME=0.0.0.0',
      };
    },
    output(project, build) {
      const config = configOf(project, 'next');
      if (optionOf(config, 'output') === 'export' || build.includes('next export'))
        return {
          ...pages('out', optionOf(config, 'distDir')),
          base: toBase(optionOf(config, 'basePath')),
          hashed: '_next/static/(chunks|css|media)/',
        };
      return /["'`]export["'`]/.test(config)
        ? unfit(
            'a Next.js app that is exported only under a condition',
            'Give output a fixed value, or add a Dockerfile.',
          )
        : { line: 'next start' };
    },
  },
};
