import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planBuildInputs } from '../../../src/agent/deploy/buildInputs';
import { senderOf, settlePublicFiles } from '../../../src/agent/deploy/keptPublicVariables';
import { joinPublicFiles, type PublicFiles } from '../../../src/core/deploy/source/publicVariables';

/** Builds one after the other, and gives the inputs of the second. */
function buildTwice(first: PublicFiles, second: PublicFiles) {
  const build = (files: PublicFiles, publicHashes?: Record<string, string>) =>
    planBuildInputs('FROM a\nARG DEIS_PUBLIC_VALUES', {
      config: {},
      listed: [],
      fromFiles: joinPublicFiles(files),
      publicHashes,
    });
  const kept = settlePublicFiles(first, 'one clone');
  return build(settlePublicFiles(second, 'another', kept).publicFiles, build(kept.publicFiles).publicHashes);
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
      /gets localhost in VITE_A/,
    );
  });
});

describe('A file of public values that a deploy lacks', () => {
  const live = { '.env': { VITE_KEY: 'live' }, '.env.local': null };
  const test = { ...live, '.env.local': { VITE_KEY: 'test' } };
  const owner = senderOf({ clone: 'a' });
  const other = senderOf({ clone: 'b' });
  const push = senderOf({});

  function afterDeploys(...deploys: [PublicFiles, sender: string][]) {
    let kept = settlePublicFiles({}, '');
    for (const [files, sender] of deploys) kept = settlePublicFiles(files, sender, kept);
    return { key: joinPublicFiles(kept.publicFiles)['VITE_KEY'], warnings: kept.warnings.join() };
  }

  it('no longer counts once its sender has deleted it, also for later pushes', () => {
    for (const sender of [owner, push, senderOf(undefined, 'laptop')]) {
      assert.deepEqual(afterDeploys([test, sender], [live, sender]), { key: 'live', warnings: '' });
      assert.equal(afterDeploys([test, sender], [live, sender], [live, push]).key, 'live');
    }
  });

  it('is withdrawn also if others have deployed in between', () => {
    assert.equal(afterDeploys([test, owner], [live, push], [live, other], [live, owner]).key, 'live');
    assert.equal(afterDeploys([test, owner], [test, other], [live, owner]).key, 'live');
  });

  it('still counts for another clone, which is warned of the value that it hides', () => {
    const { key, warnings } = afterDeploys([test, owner], [live, other], [live, other]);
    assert.equal(key, 'test');
    assert.match(warnings, /takes VITE_KEY from the \.env\.local of an earlier deploy/);
  });

  it('still counts for a push after git has stopped tracking it', () => {
    assert.deepEqual(afterDeploys([test, push], [test, owner], [live, push]), { key: 'test', warnings: '' });
  });

  it('is not withdrawn by a clone whose value for localhost never counted', () => {
    const local = { ...live, '.env.local': { VITE_KEY: 'http://localhost:4000' } };
    assert.equal(afterDeploys([test, owner], [local, other], [live, other]).key, 'test');
  });

  it('gets the warning if a release of version 0.7.0 has kept it without its sender', () => {
    const { warnings } = settlePublicFiles(live, owner, { publicFiles: test });
    assert.match(warnings.join(), /deploy with an empty \.env\.local/);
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
