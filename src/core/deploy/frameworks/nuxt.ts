import { isSecretName } from '../../model/buildValues';
import type { Code } from '../code/code';
import { type Read, findReads } from '../code/reads';
import type { Framework } from './framework';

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
};
