import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync, mkdirSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';

interface Stage {
  readonly name: string;
  readonly suite: string;
  readonly part: string;
  readonly files: readonly string[];
  readonly needs: readonly string[];
  readonly isShared?: boolean;
}
interface Plan {
  readonly steps: readonly (Stage & { options: { isShort?: boolean } })[];
  readonly isRecorded?: boolean;
  readonly isQuiet?: boolean;
}

const script = (name: string): Promise<unknown> => import(pathToFileURL(path.resolve('scripts', name)).href);
const { STAGES, stageOf } = (await script('test/suites.mjs')) as {
  STAGES: Stage[];
  stageOf: (file: string) => Stage | undefined;
};
const { makePlan } = (await script('test/plan.mjs')) as {
  makePlan: (words: string[], shard?: string, findPassed?: () => string[]) => Plan;
};
const { commitRecord, findPassed, noteOutcome, outcomeOf, readCheckout } = (await script('test/passed.mjs')) as {
  commitRecord: (folder: string) => void;
  findPassed: (checkout: object) => string[];
  noteOutcome: (checkout: object, stage: string, outcome: string) => boolean;
  outcomeOf: (results: object[]) => string;
  readCheckout: (folder: string) => object;
};
const { globSync } = (await script('shared/files.mjs')) as {
  globSync: (folder: string, wanted: (file: string) => boolean) => string[];
};

const filesIn = (...folders: string[]): string[] =>
  folders.flatMap((folder) => globSync(folder, () => true)).map((file) => file.replaceAll('\\', '/'));
const TEST_FILES = filesIn('test', 'practice/test').filter(
  (file) => /\.test\.\w+$/.test(file) && !file.startsWith('test/fixtures/'),
);

describe('The table of suites', () => {
  it('has every test file in exactly one stage, of the part that runs its folder', () => {
    const partOf = (file: string) =>
      file.startsWith('practice/')
        ? file.includes('/clients/') && !file.includes('/integration/')
          ? 'clients'
          : 'practice'
        : file.split('/')[1];
    const places = STAGES.flatMap(({ files }) => files);

    assert.deepEqual(
      TEST_FILES.filter((file) => stageOf(file)?.part !== partOf(file)),
      [],
    );
    assert.deepEqual(places, [...new Set(places)]);
    assert.equal(new Set(STAGES.map(({ name }) => name)).size, STAGES.length);
  });

  it('lists no path that is without a test file', () => {
    const isEmpty = (stage: Stage, place: string) =>
      !TEST_FILES.some((file) => file.startsWith(place) && stageOf(file) === stage);

    assert.deepEqual(
      STAGES.flatMap((stage) => stage.files.filter((place) => isEmpty(stage, place))),
      [],
    );
  });

  it('names what a test on real nodes needs beyond the usual images', () => {
    const signs = {
      servers: /rig\/servers'|firewallLayers/,
      go: /go\.mod|golang/,
      programs: /fixtures\/programs/,
      browser: /ui\/recipes/,
    };

    for (const file of TEST_FILES.filter((each) => each.startsWith('test/cluster/')))
      for (const [need, sign] of Object.entries(signs))
        if (sign.test(readFileSync(file, 'utf8'))) assert.ok(stageOf(file)?.needs.includes(need), `${file}: ${need}`);
  });
});

describe('The table of promises', () => {
  it('names only tests that exist', () => {
    const [, table = ''] = /## Promises(.*?)\n## /s.exec(readFileSync('docs/development/tests.md', 'utf8')) ?? [];
    const places = table.split('\n').flatMap((row) => row.split('|')[2]?.match(/(?<=`)[\w/]+(?=`)/g) ?? []);
    const files = filesIn('test');
    const exists = (place: string) => files.some((file) => new RegExp(`^test/${place}(/|\\.test\\.)`).test(file));

    assert.ok(places.length > 0);
    assert.deepEqual(
      places.filter((place) => !exists(place)),
      [],
    );
  });
});

describe('The noted outcomes', () => {
  function makeRepository(t: TestContext) {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-repository-'));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    const git = (words: string) =>
      execFileSync('git', words.split(' '), { cwd: folder, stdio: 'pipe', encoding: 'utf8' });
    function write(file: string, text: string): void {
      mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
      writeFileSync(path.join(folder, file), text);
    }
    function commit(file: string, text: string): void {
      write(file, text);
      git(`add ${file}`);
      git('commit -m a');
    }
    for (const words of ['init', 'config user.name A', 'config user.email a@example.com']) git(words);
    commit('package.json', '{"version":"1.0.0"}');
    const note = (stage: string, outcome: string) => noteOutcome(readCheckout(folder), stage, outcome);
    note('apps', 'passed');
    return { folder, git, write, commit, note, passed: () => findPassed(readCheckout(folder)) };
  }

  it('reach a clone that lacks the tested commit, and outlast a mend there', (t) => {
    const { folder, git, commit } = makeRepository(t);
    const tested = git('rev-parse HEAD').trim();
    git('add --all');
    git('commit --amend -m squashed');
    commit('src/mend.ts', 'line\n');

    git('clone --no-local . clone');

    assert.throws(() => git(`-C clone cat-file -e ${tested}`));
    assert.deepEqual(findPassed(readCheckout(path.join(folder, 'clone'))), ['apps']);
  });

  it('have no pass with changes that were not committed, or were committed during the run', (t) => {
    const { folder, git, write, commit, note, passed } = makeRepository(t);
    const atStart = readCheckout(folder);

    write('src/new.ts', 'line\n');
    note('data', 'passed');
    const withChange = readCheckout(folder);
    git('clean --force src');
    noteOutcome(withChange, 'https', 'passed');
    commit('docs/apps.md', 'line\n');
    noteOutcome(atStart, 'servers', 'passed');
    commit('test/new.test.ts', 'line\n');
    noteOutcome(atStart, 'guide', 'passed');

    assert.deepEqual(passed(), ['apps', 'servers']);
  });

  it('are committed alone, so that npm version finds no change', (t) => {
    const { folder, git, write } = makeRepository(t);
    write('notes.txt', 'mine');
    git('add notes.txt');

    commitRecord(folder);
    commitRecord(folder);

    assert.equal(git('status --porcelain'), 'A  notes.txt\n');
  });

  it('outlast a mend and any change of the manual, but not a large change of the shipped code', (t) => {
    const { commit, passed } = makeRepository(t);

    commit('src/mend.ts', 'line\n'.repeat(600));
    commit('docs/apps.md', 'line\n'.repeat(5000));
    assert.deepEqual(passed(), ['apps']);
    commit('src/feature.ts', 'line\n'.repeat(600));
    assert.deepEqual(passed(), []);
  });

  it('count for one release only', (t) => {
    const { commit, passed } = makeRepository(t);

    commit('package.json', '{"version":"1.0.1"}');

    assert.deepEqual(passed(), []);
  });

  it('are decided by the last run', (t) => {
    const { folder, note, passed } = makeRepository(t);

    note('guide', 'passed');
    note('apps', 'failed');
    note('guide', 'failed');
    note('guide', 'flaky');
    note('data', 'skipped');

    assert.deepEqual(passed(), ['guide']);
    assert.match(readFileSync(path.join(folder, '.ci/passed.txt'), 'utf8'), /^#.*\nguide 1\.0\.0 \w+ \w+ flaky\n$/);
  });

  it('are "passed" only if tests have run and none has failed', () => {
    const of = (passed: number, failed: number, skipped: number) => outcomeOf([{ passed, failed, skipped }]);

    assert.deepEqual([of(2, 0, 0), of(2, 1, 0), of(0, 0, 1), of(0, 0, 0)], ['passed', 'failed', 'skipped', 'skipped']);
  });
});

describe('The plan of a run', () => {
  const namesOf = (words: string[], shard?: string, passed: string[] = []): string[] =>
    makePlan(words, shard, () => passed)
      .steps.map(({ name }) => name)
      .sort();

  it('of CI has all of npm test, and checks the promises about data', () => {
    const planned = namesOf(['ci']);

    assert.deepEqual(namesOf([]), ['create', 'desktop', 'first-deploy', 'host', 'unit']);
    for (const name of [...namesOf([]), 'simulated', 'types', 'lint', 'format', 'compat', 'outages', 'last-release'])
      assert.ok(planned.includes(name), name);
  });

  it('of a release has every test file but those of kernel and clients', () => {
    const planned = namesOf(['release']);
    const left = TEST_FILES.map((file) => stageOf(file)?.name ?? file).filter((name) => !planned.includes(name));

    assert.deepEqual(new Set(left), new Set(['kernel', 'clients']));
  });

  it('of a release has only CI and the stage that found a fault, once the others have passed', () => {
    const passed = namesOf(['release']).filter((name) => name !== 'windows');

    assert.deepEqual(namesOf(['release'], undefined, passed), [...namesOf(['ci']), 'windows'].sort());
  });

  it('has the short outages in CI, and the long ones until they have passed for a release', () => {
    const isShort = (list: string, passed: string[]) =>
      makePlan([list], undefined, () => passed).steps.find(({ name }) => name === 'outages')?.options.isShort;

    assert.equal(isShort('ci', []), true);
    assert.ok(makePlan([], undefined, () => []).steps.every(({ options }) => options.isShort));
    assert.equal(isShort('release', []), false);
    assert.equal(isShort('release', ['outages']), true);
  });

  it('is quiet only in npm test', () => {
    const lists = [[], ['ci'], ['all'], ['unit'], ['release'], ['suite', 'unit']];

    assert.deepEqual(
      lists.filter((words) => makePlan(words).isQuiet),
      [[]],
    );
  });

  it('changes the record of passed stages only for a release or a named suite', () => {
    const lists = [[], ['ci'], ['all'], ['unit'], ['release'], ['suite', 'data']];

    assert.deepEqual(
      lists.filter((words) => makePlan(words).isRecorded),
      [['release'], ['suite', 'data']],
    );
  });

  it('of the nightly run leaves out nothing that has passed', () => {
    assert.deepEqual(namesOf(['all'], undefined, ['data']), namesOf(['all']));
  });

  it('loses no stage when it is divided', () => {
    assert.deepEqual(['1/3', '2/3', '3/3'].flatMap((shard) => namesOf(['all'], shard)).sort(), namesOf(['all']));
  });

  it('runs nothing beside real machines', () => {
    assert.deepEqual(
      STAGES.filter(({ isShared, needs }) => isShared === true && needs.includes('machines')),
      [],
    );
  });

  it('takes a word after a part as a selection of files, even the name of a suite', () => {
    for (const selection of ['parse', 'changed', 'ci', 'release', 'router', 'desktop'])
      assert.deepEqual(
        makePlan(['unit', selection]).steps.map(({ options }) => options),
        [{ selection }],
      );
  });

  it('prepares only what the selected files of test/cluster need', () => {
    const needsOf = (word: string) => makePlan(['cluster', word]).steps.flatMap(({ needs }) => needs);

    assert.deepEqual(needsOf('fromLastRelease'), ['machines', 'history']);
  });

  it('is refused for words that make no sense', () => {
    for (const words of [['parse'], ['all', 'unit'], ['unit', 'a', 'b'], ['suite'], ['constructor']])
      assert.throws(() => makePlan(words), /^Error: Usage/);
    assert.throws(() => makePlan(['suite', 'data', 'rooter']), /There is no suite "rooter"/);
    for (const shard of ['0/3', '4/3', '3', '']) assert.throws(() => makePlan(['all'], shard), /--shard must/);
  });
});
