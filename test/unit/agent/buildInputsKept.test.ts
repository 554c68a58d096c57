import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planBuildInputs } from '../../../src/agent/deploy/buildInputs';
import { completePublicFiles } from '../../../src/agent/deploy/keptPublicValues';
import { joinPublicFiles, type PublicFiles } from '../../../src/core/deploy/source/publicValues';

/** Builds one after the other, and gives the inputs of the second. */
function buildTwice(first: PublicFiles, second: PublicFiles) {
  const build = (files: PublicFiles, publicHashes?: Record<string, string>) =>
    planBuildInputs('FROM a\nARG DEIS_PUBLIC_VALUES', {
      config: {},
      listed: [],
      fromFiles: joinPublicFiles(files),
      publicHashes,
    });
  const kept = completePublicFiles(first).files;
  return build(completePublicFiles(second, kept).files, build(kept).publicHashes);
}

describe('The public values of the next build', () => {
  const owner = { '.env': { VITE_A: 'committed' }, '.env.local': { VITE_A: 'https://a.org' } };

  it('are the same without the file that git ignores', () => {
    const { env, warnings } = buildTwice(owner, { ...owner, '.env.local': null });
    assert.deepEqual(env, { VITE_A: 'https://a.org' });
    assert.deepEqual(warnings, []);
  });

  it('are the same from a clone that points to localhost', () => {
    const clone = { ...owner, '.env.local': { VITE_A: 'http://localhost:4000' } };
    assert.deepEqual(buildTwice(owner, clone).env, { VITE_A: 'https://a.org' });
  });

  it('follow an edited file, and each difference is named', () => {
    const { warnings } = buildTwice({ '.env': { VITE_A: '1', VITE_B: '1' } }, { '.env': { VITE_A: '2', VITE_C: '1' } });
    assert.match(warnings.join(), /VITE_A has changed, VITE_B is no longer set, VITE_C is new/);
  });

  it('get a warning if they point to localhost', () => {
    assert.match(
      buildTwice({}, { '.env': { VITE_A: 'http://localhost:4000' } }).warnings.join(),
      /get localhost in VITE_A/,
    );
  });
});

describe('A Dockerfile without an ARG for the address of the API', () => {
  const dockerfile = 'FROM a\nRUN npm ci\nRUN --network=none npm run build';
  const build = (value: string, listed: string[]) =>
    planBuildInputs(dockerfile, { config: { VITE_API: value }, listed, fromFiles: {} }).dockerfile;

  it('gets it in the step that builds the page, if it is listed', () => {
    assert.equal(build('/api', ['VITE_API']), dockerfile.replace('npm run', 'export VITE_API=/api; npm run'));
    assert.equal(build('/api', []), dockerfile);
  });

  it('gets no text that a shell would run', () => {
    assert.equal(build('/$(id)', ['VITE_API']), dockerfile);
  });
});
