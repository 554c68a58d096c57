import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, appendFileSync, mkdirSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';

interface Suite {
  readonly name: string;
  readonly part: string;
  readonly list: string;
  readonly files: readonly string[];
  readonly covers: readonly string[];
  readonly needs: readonly string[];
}
interface Plan {
  readonly steps: readonly {
    part: string;
    suites: Suite[];
    needs: string[];
    options: object;
    isShared: boolean;
  }[];
  readonly notes: readonly string[];
}

const script = (name: string): Promise<unknown> => import(pathToFileURL(path.resolve('scripts', name)).href);
const { SUITES, suiteOf, isCovered } = (await script('test/suites.mjs')) as {
  SUITES: Suite[];
  suiteOf: (file: string) => Suite | undefined;
  isCovered: (suite: Suite, file: string) => boolean;
};
const { listChanged } = (await script('test/history.mjs')) as {
  listChanged: (range: string, folder: string) => string[];
};
const { makePlan } = (await script('test/plan.mjs')) as {
  makePlan: (words: string[], shard?: string, findPassed?: () => string[]) => Plan;
};
const { findPassed, hashSuites, noteOutcome, outcomeOf } = (await script('test/passed.mjs')) as {
  findPassed: (names: string[], folder: string) => string[];
  hashSuites: (names: string[], folder: string) => object;
  noteOutcome: (hashes: object, suite: string, outcome: string, folder: string) => void;
  outcomeOf: (results: object[]) => string;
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
  it('has every test file in exactly one suite, of the part that runs its folder', () => {
    const partOf = (file: string) =>
      file.startsWith('practice/')
        ? file.includes('/clients/') && !file.includes('/integration/')
          ? 'clients'
          : 'practice'
        : file.split('/')[1];
    const places = SUITES.flatMap(({ files }) => files);

    assert.deepEqual(
      TEST_FILES.filter((file) => suiteOf(file)?.part !== partOf(file)),
      [],
    );
    assert.deepEqual(places, [...new Set(places)]);
    assert.equal(new Set(SUITES.map(({ name }) => name)).size, SUITES.length);
  });

  it('lists no path that is without a test file, and covers nothing that does not exist', () => {
    const isEmpty = (suite: Suite, place: string) =>
      !TEST_FILES.some((file) => file.startsWith(place) && suiteOf(file) === suite);

    assert.deepEqual(
      SUITES.flatMap((suite) => suite.files.filter((place) => isEmpty(suite, place))),
      [],
    );
    assert.deepEqual(
      SUITES.flatMap(({ covers }) => covers.filter((place) => !existsSync(place))),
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
        if (sign.test(readFileSync(file, 'utf8'))) assert.ok(suiteOf(file)?.needs.includes(need), `${file}: ${need}`);
  });
});

function makeRepository(t: TestContext) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-repository-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const git = (words: string) => execFileSync('git', words.split(' '), { cwd: folder, stdio: 'pipe' });
  git('init');
  return {
    folder,
    commit: () => ['add .', '-c user.name=A -c user.email=a@example.com commit -m a'].map(git),
    append(file: string, text = '\n'): void {
      mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
      appendFileSync(path.join(folder, file), text);
    },
  };
}

describe('test:changed', () => {
  it("counts a change of a suite's own test file", () => {
    const file = 'test/cluster/health/health.test.ts';

    assert.deepEqual(
      SUITES.filter((suite) => suite.list === 'extended' && isCovered(suite, file)),
      [suiteOf(file)],
    );
  });

  it('finds the files of a range of commits, and refuses anything else', (t) => {
    const { folder, commit, append } = makeRepository(t);
    for (const number of [1, 2, 3, 4]) {
      append(`ä ${number}.ts`);
      commit();
    }

    assert.deepEqual(listChanged('HEAD~3..HEAD~1', folder), ['ä 2.ts', 'ä 3.ts']);
    assert.throws(() => listChanged('HEAD', folder), /not a range/);
    assert.throws(() => listChanged('lost..HEAD', folder), /can't list the commits of lost\.\.HEAD/);
  });
});

describe('The noted outcomes', () => {
  const NAMES = ['format', 'router', 'https', 'limits'];

  it('stay valid until the shipped code or the tests of that suite change', (t) => {
    const { folder, commit, append } = makeRepository(t);
    append('test/cluster/router/a.test.ts', "import '../rig/first';");
    append('test/cluster/rig/first.ts', "import './second';");
    append('test/cluster/limits/limits.test.ts', "read('test/fixtures/app');");
    function repeatedAfter(change: () => unknown): string[] {
      const hashes = hashSuites(NAMES, folder);
      for (const name of NAMES) noteOutcome(hashes, name, 'passed', folder);
      change();
      const passed = findPassed(NAMES, folder);
      return NAMES.filter((name) => !passed.includes(name));
    }

    assert.deepEqual(repeatedAfter(commit), []);
    for (const [file, repeated] of Object.entries({
      'docs/apps.md': ['format'],
      'test/cluster/https/https.test.ts': ['format', 'https'],
      'test/cluster/rig/second.ts': ['format', 'router'],
      'test/fixtures/app/index.js': ['format', 'limits'],
      'src/ui/a.ts': NAMES,
      'package-lock.json': NAMES,
    }))
      assert.deepEqual(
        repeatedAfter(() => append(file)),
        repeated,
        file,
      );
  });

  it('are decided by the last run, and a run during which the code has changed does not count', (t) => {
    const { folder, append } = makeRepository(t);
    append('src/a.ts');
    const hashes = hashSuites(NAMES, folder);
    for (const line of [
      'format passed',
      'router failed',
      'router flaky',
      'https passed',
      'https failed',
      'limits skipped',
    ]) {
      const [suite = '', outcome = ''] = line.split(' ');
      noteOutcome(hashes, suite, outcome, folder);
    }
    append('src/b.ts');
    noteOutcome(hashes, 'limits', 'passed', folder);
    rmSync(path.join(folder, 'src/b.ts'));

    assert.deepEqual(findPassed(NAMES, folder), ['format', 'router']);
  });

  it('are "passed" only if tests have run and none has failed', () => {
    const of = (passed: number, failed: number, skipped: number) => outcomeOf([{ passed, failed, skipped }]);

    assert.deepEqual([of(2, 0, 0), of(2, 1, 0), of(0, 0, 1), of(0, 0, 0)], ['passed', 'failed', 'skipped', 'skipped']);
  });
});

describe('The plan of a run', () => {
  const namesOf = (words: string[], shard?: string, passed: string[] = []): string[] =>
    makePlan(words, shard, () => passed)
      .steps.flatMap(({ suites }) => suites.map(({ name }) => name))
      .sort();

  it('of CI is npm test and test:rest, and checks the promises about data', () => {
    const planned = namesOf(['ci']);

    assert.deepEqual(planned, [...namesOf([]), ...namesOf(['rest'])].sort());
    for (const name of ['unit', 'host', 'create', 'types', 'lint', 'format', 'compat', 'guide', 'outages', 'upgrade'])
      assert.ok(planned.includes(name), name);
  });

  it('of a release has all of CI, with the long outages, but not what has passed', () => {
    const planned = namesOf(['release'], undefined, ['upgrade']);

    assert.deepEqual(
      namesOf(['ci']).filter((name) => !planned.includes(name)),
      ['outages', 'upgrade'],
    );
    for (const name of ['long-outages', 'backup-lab', 'swarm-story', 'first-deploy', 'windows', 'laptop'])
      assert.ok(planned.includes(name), name);
  });

  it('of test:all has every suite whose programs Debian has, also when it is divided', () => {
    const others = [
      'clients',
      'windows',
      'outages',
      'real-builds',
      'real-python',
      'real-node',
      'real-django',
      'real-site',
    ];
    const all = SUITES.flatMap(({ name }) => (others.includes(name) ? [] : name)).sort();

    assert.deepEqual(namesOf(['all']), all);
    assert.deepEqual(['1/3', '2/3', '3/3'].flatMap((shard) => namesOf(['all'], shard)).sort(), all);
  });

  it('of test:all leaves out what has passed, without moving a suite to another shard', () => {
    const passed = ['unit', 'outages', 'kernel'];

    for (const shard of [undefined, '1/3', '2/3'])
      assert.deepEqual(
        namesOf(['all'], shard, passed),
        namesOf(['all'], shard).filter((name) => !passed.includes(name)),
      );
    assert.deepEqual(namesOf(['ci'], undefined, passed), namesOf(['ci']));
    assert.deepEqual(namesOf(['suite', 'unit'], undefined, passed), ['unit']);
  });

  it('runs nothing beside real machines, and all clusters in one rig', () => {
    const { steps } = makePlan(['all']);

    assert.ok(
      steps.every(({ isShared, suites }) => !isShared || !suites.some(({ needs }) => needs.includes('machines'))),
    );
    assert.equal(steps.filter(({ part }) => part === 'cluster').length, 1);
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

    assert.deepEqual([needsOf('router'), needsOf('templates')], [['machines'], ['machines', 'go']]);
  });

  it('is refused for words that make no sense', () => {
    for (const words of [['parse'], ['all', 'unit'], ['unit', 'a', 'b'], ['suite'], ['changed'], ['constructor']])
      assert.throws(() => makePlan(words), /^Error: Usage/);
    assert.throws(() => makePlan(['suite', 'router', 'rooter']), /There is no suite "rooter"/);
    for (const shard of ['0/3', '4/3', '3', '']) assert.throws(() => makePlan(['all'], shard), /--shard must/);
  });
});
