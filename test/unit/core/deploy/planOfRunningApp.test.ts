/** A newer rule must not make the next deploy report files that have not changed. The kept plans are those of version 0.5.0. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import { findOtherBuild } from '../../../../src/core/deploy/guess/merge/fields';
import { findDesiredBuild } from '../../../../src/core/deploy/guess/merge/forPush';
import { planOfFiles } from '../../../../src/core/deploy/guess/merge/keptPlan';
import { findEdited } from '../../../../src/core/deploy/guess/merge/needs';
import { readFacts } from '../../../../src/core/deploy/guess/plan/readFacts';
import { hashOf } from '../../../../src/core/model/hash';
import type { KeptPlan, PlannedApp } from '../../../../src/core/model/keptPlan';
import { fromStoredPlan } from '../../../../src/core/model/storedPlan';
import { compose, Dockerfile, folderOf, type Files } from './plans';

/** `copied` is what the files said then. */
const planned = (build: PlannedApp['build'], copied: Record<string, string> = {}): PlannedApp => ({
  build,
  stopSeconds: {},
  addresses: [],
  hashes: Object.fromEntries(Object.entries(copied).map(([key, text]) => [key, hashOf(text)])),
});

async function assertUnchanged(t: TestContext, files: Files, shop: PlannedApp, parts: KeptPlan['parts']) {
  const stored = { app: 'shop', isPlanned: true, usesCompose: true, choices: parts, parts, apps: { shop }, shown: [] };
  const kept = fromStoredPlan(stored);
  const facts = await readFacts(folderReader, await folderOf(t, files));
  assert.equal(findOtherBuild(findDesiredBuild(facts, kept, 'shop'), facts.top, shop, undefined), undefined);
  assert.deepEqual([...findEdited(planOfFiles(facts, kept), 'shop', shop)], []);
}

describe('The next deploy of a running app', () => {
  it('keeps a stage that is built from the code, although Compose mounts that too', async (t) => {
    const files = {
      ...compose("web: { build: { target: live }, volumes: ['.:/app'], ports: [80] }"),
      Dockerfile: `FROM a AS build\nCOPY . .\nFROM a AS live\nCOPY --from=build /server /\n${Dockerfile}`,
    };
    await assertUnchanged(t, files, planned({ place: '', dockerfile: 'Dockerfile', stage: 'live' }), { '/app': true });
  });

  it('keeps an image as its public app, although a build now comes first', async (t) => {
    const files = {
      ...compose('blog: { image: team/blog, ports: [80], environment: { A: a } }', 'api: { build: api }'),
      'api/Dockerfile': Dockerfile,
    };
    await assertUnchanged(t, files, planned(undefined, { 'value/A': 'a' }), { '/app': true, 'api/app': false });
  });
});
