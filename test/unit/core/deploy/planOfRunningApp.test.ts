/** A newer rule must not make the next deploy ask about files that have not changed. The kept plans are those of version 0.5.0. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import { hashOf } from '../../../../src/core/model/hash';
import { listEdited } from '../../../../src/core/deploy/guess/merge/forPush';
import { compare } from '../../../../src/core/deploy/guess/merge/compare';
import { findDesired } from '../../../../src/core/deploy/guess/merge/desired';
import { toKeptPlan } from '../../../../src/core/deploy/guess/merge/keptPlan';
import { describeOffers } from '../../../../src/core/deploy/guess/merge/text';
import { makePlan } from '../../../../src/core/deploy/guess/plan/makePlan';
import { readFacts } from '../../../../src/core/deploy/guess/plan/readFacts';
import { DEFAULT_SETTINGS } from '../../../../src/core/model/appSettings';
import type { KeptPlan, PlannedApp } from '../../../../src/core/model/keptPlan';
import { fromStoredPlan } from '../../../../src/core/model/storedPlan';
import { situationOf } from '../../../../src/core/deploy/guess/plan/earlierPlans';
import { BARE, compose, Dockerfile, folderOf, type Files } from './plans';

/** `copied` is what the files said then. */
const planned = (build: PlannedApp['build'], copied: Record<string, string>): PlannedApp => ({
  build,
  stopSeconds: {},
  addresses: [],
  hashes: Object.fromEntries(Object.entries(copied).map(([key, text]) => [key, hashOf(text)])),
});

/** What the window would ask, and what a push would call edited. */
async function findEdits(t: TestContext, files: Files, { apps, parts }: Pick<KeptPlan, 'apps' | 'parts'>, config = {}) {
  const kept = fromStoredPlan({
    app: 'shop',
    isPlanned: true,
    usesCompose: true,
    choices: parts,
    parts,
    apps,
    shown: [],
  });
  const facts = await readFacts(folderReader, await folderOf(t, files));
  const existing = new Map([['shop', { ...BARE, isReleased: true, configNames: Object.keys(config) }]]);
  const plan = makePlan(facts, { app: 'shop', existing, ...situationOf(kept) });
  const running = { config, settings: DEFAULT_SETTINGS, hasDatabase: false, hasRedis: false };
  const desired = findDesired(facts, plan, toKeptPlan(facts, plan, kept, { isPlanned: true, isApplied: false }));
  const live = { existing, apps: new Map([['shop', { ...running, isBuildable: true }]]), fillInAddresses: String };
  const review = describeOffers(compare({ desired, lastApplied: kept, live }));
  return [...review.sentences, ...listEdited(facts, kept, 'shop', running).titles];
}

const LARAVEL = { Dockerfile, artisan: '', 'composer.json': '{"require":{"laravel/framework":"^12.0"}}' };
const BUILD = { place: '', dockerfile: 'Dockerfile' };
const OF_LARAVEL = { 'build/': 'Dockerfile, last stage', 'command/release': 'php artisan migrate --force' };
const WITH_DATABASE = { '/app': true, '/postgres': true };

describe('The next deploy of a running app', () => {
  it('keeps a stage that is built from the code, although Compose mounts that too', async (t) => {
    const files = {
      ...compose("web: { build: { target: live }, volumes: ['.:/app'], ports: [80] }"),
      Dockerfile: `FROM a AS build\nCOPY . .\nFROM a AS live\nCOPY --from=build /server /\n${Dockerfile}`,
    };
    const shop = planned(
      { place: '', dockerfile: 'Dockerfile', stage: 'live' },
      { 'build/': 'Dockerfile, stage live' },
    );
    assert.deepEqual(await findEdits(t, files, { apps: { shop }, parts: { '/app': true } }), []);
  });

  it('keeps an image as its public app, although a build now comes first', async (t) => {
    const files = {
      ...compose('blog: { image: team/blog, ports: [80], environment: { A: a } }', 'api: { build: api }'),
      'api/Dockerfile': Dockerfile,
    };
    const apps = { shop: planned(undefined, { 'value/A': 'a' }) };
    assert.deepEqual(await findEdits(t, files, { apps, parts: { '/app': true, 'api/app': false } }, { A: 'a' }), []);
  });

  it("keeps the driver for Laravel's sessions that its Compose file names", async (t) => {
    const files = { ...LARAVEL, ...compose('web: { build: ., ports: [80], environment: { SESSION_DRIVER: file } }') };
    const shop = planned(BUILD, { ...OF_LARAVEL, 'value/SESSION_DRIVER': 'file' });
    assert.deepEqual(
      await findEdits(t, files, { apps: { shop }, parts: WITH_DATABASE }, { SESSION_DRIVER: 'file' }),
      [],
    );
  });

  it('takes a worker that only this version finds for no edit', async (t) => {
    const files = { ...LARAVEL, 'app/Jobs/Resize.php': 'class Resize implements ShouldQueue {}' };
    assert.deepEqual(
      await findEdits(t, files, { apps: { shop: planned(BUILD, OF_LARAVEL) }, parts: WITH_DATABASE }),
      [],
    );
  });
});
