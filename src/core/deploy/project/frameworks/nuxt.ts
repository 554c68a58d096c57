import { isSecretName } from '../../../model/apps/buildVariables';
import type { Code } from '../facts/code';
import { type Read, findReads } from '../facts/reads';
import type { Framework } from './framework';
import { singlePage } from './outputs';

const secretsIn = (code: Code): Read[] =>
  findReads(code).filter(
    ({ name, source }) => /(?:^|\/)nuxt\.config\.\w+$/.test(source) && isSecretName(name) && !name.startsWith('NUXT_'),
  );

const ADVICE = 'Leave it empty in runtimeConfig, and set the NUXT_ variable of its key';

/** The configuration runs only in the build, which has no secrets. The server later takes a value only from a NUXT_ variable. */
export const nuxt: Framework = {
  sign: 'nuxt',
  edits: (code) =>
    secretsIn(code)
      .filter(({ fallback }) => fallback)
      .map(({ name, source }) => ({
        text: `Nuxt reads ${name} only in the build, so its default in the code would go live. ${ADVICE}.`,
        source,
      })),
  advice: (code) =>
    secretsIn(code)
      .filter(({ fallback }) => !fallback)
      .map(({ name, source }) => ({
        text: `${name} in Nuxt's configuration, which only the build reads. ${ADVICE}`,
        source,
      })),
  node: {
    devServers: ['nuxt dev', 'nuxt preview', 'nuxi dev', 'nuxi preview'],
    plainSteps: ['nuxt build', 'nuxt prepare', 'nuxi build', 'nuxi prepare'],
    siteBuild: 'nuxt build',
    cache: { folder: 'node_modules/.cache' },
    generated: ['.nuxt', '.output'],
    bundles: ['.output'],
    bundledServer: '.output/server/index.mjs',
    output: (_, build) =>
      /\bgenerate\b|--prerender/.test(build)
        ? { ...singlePage('.output/public'), hashed: '_nuxt/([^/]+[.-])?[A-Za-z0-9_-]{8}[.][^.]+$' }
        : { line: 'node .output/server/index.mjs' },
  },
};
