/** Keeps a Node app's packages, build cache and code apart, so that a small change makes a small layer. */
import { type Manifest, packagesOf } from '../code/manifest';
import type { Knowledge } from '../frameworks/framework';

/** These write nothing into node_modules that the app needs when it runs. */
const PLAIN_STEP =
  /^(?:(?:next|vite|nest|nux[ti]|astro|react-router) build|nux[ti] prepare|svelte-kit sync|tsc|tsup|esbuild|husky|echo|true|$)/;

export const leavesPackagesAlone = (buildLine: string): boolean =>
  buildLine.split(/[&|;]+/).every((step) => PLAIN_STEP.test(step.trim()));

/** The start of the step that runs the build script. */
export function withCache(own: Knowledge['build']['cache'], buildLine: string, manifest: Manifest): string {
  const usesCommonFolder = ['nuxt', 'react-scripts', 'webpack', '@vue/cli-service'].some(
    (name) => name in packagesOf(manifest),
  );
  const cache = own ?? (usesCommonFolder ? { folder: 'node_modules/.cache' } : undefined);
  // A script can't delete a folder that has a mount in it.
  if (cache === undefined || /\b(?:rm|rimraf|del|clean|ci|install)\b/.test(buildLine)) return 'RUN';
  const lines = [`RUN --mount=type=cache,target=/app/${cache.folder}`];
  if (cache.stale !== undefined) lines.push(`  rm -rf ${cache.folder}/${cache.stale};`);
  return [...lines, ' '].join(' \\\n');
}

export const copyFrom = (stage: string, folder: string): string =>
  `COPY --from=${stage} --chown=node:node ${folder} ${folder}`;

/**
 * `source` is the stage whose node_modules the app needs. Docker reuses a copied layer if its files are the same, but it has to read all of
 * them if the stage is new.
 */
export function separateLayers(source: 'packages' | 'build', prunes: boolean): { stages: string[]; copies: string[] } {
  const cleaning = [
    ...(prunes ? ['RUN npm prune --omit=dev --ignore-scripts && mkdir -p node_modules'] : []),
    ...(source === 'build' ? ['RUN cd node_modules && rm -rf .cache .tmp .vite .vite-temp .nitro .astro'] : []),
  ];
  return {
    stages: [
      ...(cleaning.length === 0 ? [] : ['', `FROM ${source} AS runtime-packages`, ...cleaning]),
      '',
      'FROM build AS code',
      'RUN rm -rf node_modules',
    ],
    copies: [
      '# The packages have a layer of their own, so a change of the code does not ship them again.',
      ...(source === 'packages'
        ? ['# If your build begins to generate files in node_modules, take them from the stage "build".']
        : []),
      copyFrom(cleaning.length === 0 ? source : 'runtime-packages', '/app/node_modules'),
      copyFrom('code', '/app'),
    ],
  };
}
