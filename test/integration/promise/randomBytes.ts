/** Makes generated secrets and ids the same in every run. */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import type { TestContext } from 'node:test';
import { createRandom, seedOf } from '../../faults/random.mjs';

/** Returns a function that replaces each secret in a text with its kind, so that the order of their making does not matter. */
export function seedRandomBytes(t: TestContext, seed: string): (text: string) => string {
  const random = createRandom(seedOf(seed));
  const made: Buffer[] = [];
  const real = crypto.randomBytes;
  const install = (randomBytes: unknown): void => {
    Object.assign(crypto, { randomBytes });
    syncBuiltinESMExports();
  };
  install((size: number) => {
    const bytes = Buffer.from(Array.from({ length: size }, () => Math.floor(random() * 256)));
    made.push(bytes);
    return bytes;
  });
  t.after(() => install(real));

  return (text) => {
    let shown = text;
    for (const bytes of made.filter(({ length }) => length >= 8))
      for (const encoding of ['hex', 'base64', 'base64url'] as const) {
        // The two kinds of base64 can be the same text by chance.
        const kind = `<${bytes.length} random bytes in ${encoding === 'hex' ? 'hex' : 'base64'}>`;
        shown = shown.replaceAll(bytes.toString(encoding), kind);
      }
    return shown;
  };
}
