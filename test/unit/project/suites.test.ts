import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import fc from 'fast-check';

interface Suite {
  readonly name: string;
  readonly part: string;
  readonly runs: string;
  readonly minutes: number;
  readonly files: readonly string[];
  readonly covers: readonly string[];
  readonly needs: readonly string[];
}
interface Commit {
  readonly id: string;
  readonly files: readonly string[];
}
interface Plan {
  readonly steps: readonly {
    part: string;
    suites: Suite[];
    needs: string[];
    options: object;
    isShared: boolean;
    isInBackground?: boolean;
  }[];
  readonly notes: readonly string[];
  readonly planMore?: (elapsedMinutes: number) => Pick<Plan, 'steps'> & { closingNotes: string[] };
}

const script = (name: string): Promise<unknown> => import(pathToFileURL(path.resolve('scripts', name)).href);
const { SUITES, suiteOf, isCovered, minutesOf } = (await script('test/suites.mjs')) as {
  SUITES: Suite[];
  suiteOf: (file: string) => Suite | undefined;
  isCovered: (suite: Suite, file: string) => boolean;
  minutesOf: (suites: Suite[]) => number;
};
const { chooseSuites } = (await script('test/choose.mjs')) as {
  chooseSuites: (suites: Suite[], commits: Commit[]) => { suite: Suite; why: string }[];
};
const { readRange, readRecentCommits } = (await script('test/history.mjs')) as {
  readRange: (range: string, folder: string) => Commit[];
  readRecentCommits: (folder: string) => Commit[];
};
const { makePlan } = (await script('test/plan.mjs')) as {
  makePlan: (words: string[], shard?: string, passed?: string[]) => Plan;
};
const { noteOutcome, outcomeOf, readCleanCommit, readPassed } = (await script('test/passed.mjs')) as {
  noteOutcome: (commit: string | undefined, suite: string, outcome: string, folder: string) => void;
  outcomeOf: (results: object[]) => string;
  readCleanCommit: (folder: string) => string | undefined;
  readPassed: (commit: string | undefined, folder: string) => string[];
};
const { globSync } = (await script('shared/files.mjs')) as {
  globSync: (folder: string, wanted: (file: string) => boolean) => string[];
};

const filesIn = (...folders: string[]): string[] =>
  folders.flatMap((folder) => globSync(folder, () => true)).map((file) => file.replaceAll('\\', '/'));
const TEST_FILES = filesIn('test', 'practice/test').filter(
  (file) => /\.test\.\w+$/.test(file) && !file.startsWith('test/fixtures/'),
);
const ROTATING = SUITES.filter(({ runs }) => runs === 'rotates');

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

  it('covers every source file with a suite that CI can choose', () => {
    const choosable = ROTATING.filter(({ minutes }) => minutes <= 10);

    assert.deepEqual(
      filesIn('src', 'practice/src').filter((file) => !choosable.some((suite) => isCovered(suite, file))),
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

describe('The choice of suites', () => {
  const SEEDED = { seed: 45, numRuns: 200 };
  const tables = fc.array(fc.integer({ min: 1, max: 24 }), { minLength: 2, maxLength: 12 }).map((halves) =>
    halves.map((half, i): Suite => {
      const row = { name: `s${i}`, minutes: half / 2, covers: [`src/${i}`] };
      return { ...row, part: 'cluster', runs: 'rotates', files: [], needs: [] };
    }),
  );
  /** For each commit, the files that it changed. */
  const changes = fc.array(fc.array(fc.nat(11).map((i) => `src/${i}/a.ts`)), { minLength: 1, maxLength: 5 });
  const choose = (suites: Suite[], changed: string[][], head: number): Suite[] =>
    chooseSuites(
      suites,
      changed.map((files, age) => ({ id: `${head}-${age}`, files })),
    ).map(({ suite }) => suite);
  const heads = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
  /** The suites that would fit, but get no turn in so many commits. */
  function neverChosen(suites: Suite[], changed: string[][], commits: number): Suite[] {
    const waiting = new Set(suites.filter(({ minutes }) => minutes <= 10));
    for (let head = 0; head < commits && waiting.size > 0; head += 1)
      for (const suite of choose(suites, changed, head)) waiting.delete(suite);
    return [...waiting];
  }

  it('stays within ten minutes, leaves out nothing that would fit, and is the same for the same commit', () => {
    const property = fc.property(tables, changes, fc.nat(), (suites, changed, head) => {
      const chosen = choose(suites, changed, head);
      const left = 10 - minutesOf(chosen);

      assert.ok(left >= 0);
      assert.ok(suites.every((suite) => chosen.includes(suite) || suite.minutes > left));
      assert.deepEqual(choose(suites.toReversed(), changed, head), chosen);
    });
    fc.assert(property, SEEDED);
  });

  it('gives every suite that fits its turn, even if the same folders change in every commit', () => {
    const property = fc.property(tables, changes, (suites, changed) => {
      assert.deepEqual(neverChosen(suites, changed, 500), []);
    });
    fc.assert(property, SEEDED);
  });

  const small = heads(12).map(
    (i) => ({ ...ROTATING[0], name: `s${i}`, minutes: 2, files: [], covers: [`src/${i}`] }) as Suite,
  );

  it('takes the latest changes first, and leaves the rotation four minutes after a wide commit', () => {
    const changed = [['src/0/a.ts'], ['src/1/a.ts'], heads(9).map((i) => `src/${i}/a.ts`)];

    for (const head of heads(50)) {
      const picks = chooseSuites(
        small,
        changed.map((files, age) => ({ id: `${head}-${age}`, files })),
      );

      assert.ok(['s0', 's1'].every((name) => picks.some(({ suite }) => suite.name === name)));
      assert.equal(picks.filter(({ why }) => why.includes('rotation')).length, 2);
    }
  });

  it('mostly prefers the latest change when it does not fit beside the turn of the rotation', () => {
    const large = small.map((suite) => ({ ...suite, minutes: 8 }));

    const wins = heads(300).filter((head) => choose(large, [['src/3/a.ts']], head)[0]?.name === 's3');

    assert.ok(wins.length > 170 && wins.length < 230, `${wins.length} of 300`);
  });

  it('reaches every real suite that fits, and works without any commit', () => {
    // A suite that does not fit beside the changed one gets its turn in about one of 250 commits.
    assert.deepEqual(neverChosen(ROTATING, [['src/agent/apps/rollOut.ts']], 5_000), []);
    assert.ok(minutesOf(choose(ROTATING, [], 0)) > 8);
  });

  it("counts a change of a suite's own test file", () => {
    const file = 'test/cluster/health/health.test.ts';

    assert.deepEqual(
      ROTATING.filter((suite) => isCovered(suite, file)),
      [suiteOf(file)],
    );
  });
});

describe('The history for the choice of suites', () => {
  it('has the last 30 commits, nothing false from a shallow clone, and nothing outside a repository', (t) => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-history-'));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    const git = (words: string, input = '') =>
      execFileSync('git', words.split(' '), { cwd: folder, input, stdio: 'pipe' });
    writeFileSync(path.join(folder, '.git'), 'not a repository');
    assert.deepEqual(readRecentCommits(folder), []);

    rmSync(path.join(folder, '.git'));
    git('init --initial-branch=main');
    const commit = (i: number) =>
      `commit refs/heads/main\ncommitter A <a@example.com> ${i} +0000\ndata 0\nM 644 inline ä ${i}.ts\ndata 0\n\n`;
    git('fast-import', Array.from({ length: 40 }, (_, i) => commit(i + 1)).join(''));
    git('clone --no-local --depth=2 . shallow');
    const filesOf = (commits: Commit[]) => commits.map(({ files }) => files.join());

    const recent = readRecentCommits(folder);
    const shallow = readRecentCommits(path.join(folder, 'shallow'));
    assert.deepEqual(
      filesOf(recent),
      Array.from({ length: 30 }, (_, age) => `ä ${40 - age}.ts`),
    );
    assert.deepEqual(filesOf(shallow), ['ä 40.ts', '']);
    assert.equal(shallow[0]?.id, recent[0]?.id);
    assert.deepEqual(filesOf(readRange('HEAD~3..HEAD~1', folder)), ['ä 39.ts', 'ä 38.ts']);
    assert.throws(() => readRange('HEAD', folder), /not a range/);
    assert.throws(() => readRange('lost..HEAD', folder), /can't list the commits of lost\.\.HEAD/);
  });
});

describe('The noted outcomes', () => {
  it('count only for the commit whose files were tested, and the last one of a suite decides', (t) => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-passed-'));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    const git = (words: string) => execFileSync('git', words.split(' '), { cwd: folder, stdio: 'pipe' });
    const commitAll = () => ['add .', '-c user.name=A -c user.email=a@example.com commit -m a'].map(git);
    const passed = () => readPassed(readCleanCommit(folder), folder);
    git('init');
    writeFileSync(path.join(folder, '.gitignore'), 'test-results/');
    commitAll();
    const first = readCleanCommit(folder);

    for (const line of ['a passed', 'b failed', 'b flaky', 'c passed', 'c failed', 'd skipped'])
      noteOutcome(first, line.slice(0, 1), line.slice(2), folder);
    assert.deepEqual(passed(), ['a', 'b']);

    writeFileSync(path.join(folder, 'new.ts'), '');
    noteOutcome(first, 'e', 'passed', folder);
    assert.deepEqual(passed(), []);
    commitAll();
    noteOutcome(first, 'f', 'passed', folder);
    assert.deepEqual([passed(), readPassed(first, folder)], [[], ['a', 'b']]);
  });

  it('are "passed" only if tests have run and none has failed', () => {
    const of = (passed: number, failed: number, skipped: number) => outcomeOf([{ passed, failed, skipped }]);

    assert.deepEqual([of(2, 0, 0), of(2, 1, 0), of(0, 0, 1), of(0, 0, 0)], ['passed', 'failed', 'skipped', 'skipped']);
  });
});

describe('The plan of a run', () => {
  const namesIn = (steps: Plan['steps'] = []): string[] =>
    steps.flatMap(({ suites }) => suites.map(({ name }) => name));
  function namesOf(words: string[], shard?: string, passed?: string[]): string[] {
    const { steps, planMore } = makePlan(words, shard, passed);
    return [...namesIn(steps), ...namesIn(planMore?.(0).steps)].sort();
  }

  it('of CI is npm test and test:rest, and names every suite that it leaves out', () => {
    const planned = namesOf(['ci']);
    const leftOut = makePlan(['ci'])
      .notes.filter((line) => /^(Left out|Longer)/.test(line))
      .join(' ')
      .split(/[ ,.]+/);

    assert.deepEqual(planned, [...namesOf([]), ...namesOf(['rest'])].sort());
    for (const name of [
      'unit',
      'host',
      'create',
      'types',
      'lint',
      'format',
      'compat',
      'guide',
      'outages',
      'upgrade',
      'swarm-story',
      'backup-lab',
    ])
      assert.ok(planned.includes(name), name);
    for (const { name } of ROTATING) assert.notEqual(planned.includes(name), leftOut.includes(name), name);
  });

  it('of CI always checks the promises about data, and adds only what ends within 40 minutes', () => {
    const { steps, planMore } = makePlan(['ci']);
    const story = SUITES.find(({ name }) => name === 'swarm-story')?.minutes ?? NaN;

    for (const name of ['compat', 'outages', 'upgrade', 'backup-lab']) assert.ok(namesIn(steps).includes(name), name);
    assert.deepEqual(namesIn(planMore?.(40 - story).steps), ['swarm-story']);
    assert.deepEqual(planMore?.(40).steps, []);
    assert.match(planMore?.(40).closingNotes.join() ?? '', /over 40 minutes: swarm-story, first-deploy, \w/);
  });

  it('of test:all has every suite whose programs Debian has, also when it is divided', () => {
    const all = SUITES.flatMap(({ name }) => (['clients', 'windows'].includes(name) ? [] : name)).sort();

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

  it('runs only the checks beside real machines, and all clusters in one rig', () => {
    const { steps } = makePlan(['all']);

    assert.ok(
      steps.every(({ isShared, suites }) => !isShared || !suites.some(({ needs }) => needs.includes('machines'))),
    );
    assert.deepEqual(
      steps.flatMap(({ part, isInBackground }) => (isInBackground ? part : [])),
      ['lint', 'types', 'format'],
    );
    assert.equal(steps.filter(({ part }) => part === 'cluster').length, 1);
  });

  it('takes a word after a part as a selection of files, even the name of a suite', () => {
    for (const selection of ['parse', 'changed', 'ci', 'router'])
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
