/**
 * Today's code does for a program what the last release did. test/README.md says how to record a case, and how to name a corrected result.
 * DEIS_TEST_CASES=TEXT runs only the cases with that text in their name.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { seedOf } from '../../faults/random.mjs';
import { IS_LONG, sample } from '../../form';
import { COMMITS } from './commits';
import { draftCorrection, findProblems, readCorrections } from './differences';
import { EDITS } from './edits';
import { HISTORIES } from './histories';
import type { Fields } from './observedCluster';
import { firstDeployOf, listProjects } from './projects';
import { readRecordedVersion, records, states } from './records';
import { laterDeployOf } from './runningApps';
import { Trial, type Case } from './trial';

const RECORD = 'node scripts/test/promise.mjs';
const onPosix = { skip: process.platform === 'win32' && 'needs a POSIX system' };

/** A push takes longer than a deploy, so CI pushes only the running sites and this test's own projects. */
const isPushedInCi = (name: string): boolean => name.startsWith('promise/');

const projects = listProjects();
const cases = [
  ...projects.map((project) => firstDeployOf(project, { skipsPushes: !IS_LONG && !isPushedInCi(project.name) })),
  ...projects.filter(({ name }) => states.has(name)).map(laterDeployOf),
  ...HISTORIES,
  ...COMMITS,
  ...EDITS,
];

/** CI has time for the cases about plans, sites, commits and edits, one history, and a quarter of the others. A case's name decides, so the choice is stable. */
function isSelected({ name }: Case): boolean {
  const wanted = process.env['DEIS_TEST_CASES'];
  if (wanted !== undefined) return name.includes(wanted);
  if (IS_LONG) return true;
  if (name.startsWith('histories/')) return name === HISTORIES[0]?.name;
  return /(?:^|\/)(?:plans|subfolders|promise|running|commits|edits)\//.test(name) || seedOf(name) % 4 === 0;
}

describe('A program gets what the last release gave it', onPosix, () => {
  for (const chosen of sample(cases.filter(isSelected), 8))
    it(chosen.name, async (t) => {
      const { name } = chosen;
      assert.ok(records.has(name), `${name} has no record of the last release. Run: ${RECORD}`);
      const played = <T>(fields: Record<string, T>) =>
        Object.fromEntries(
          Object.entries(fields).filter(([field]) => !chosen.skipsPushes || !field.startsWith('push ')),
        );
      const recorded = played(records.read(name) as Fields);
      const corrected = readCorrections().flatMap((each) =>
        each.case === name ? { ...each, now: played(each.now) } : [],
      );

      const { result, refusals } = await Trial.play(t, chosen);

      const problems = findProblems(recorded, result, corrected);
      const advice = [
        `If you have edited the case, run: ${RECORD} ${name.replace(/^running\//, '')}`,
        'If the last release was wrong, put this with its reason into a file of test/fixtures/promise/corrected:',
        JSON.stringify(draftCorrection(name, recorded, result), undefined, 2),
      ];
      if (problems.length > 0) assert.fail([...problems, ...refusals, ...advice].join('\n'));
    });
});

describe('The record of the last release', () => {
  it('has no record, state or corrected result without a case', () => {
    const named = [...records.list(), ...states.list(), ...readCorrections().map((each) => each.case)];
    assert.deepEqual(
      named.filter((name) => !cases.some((each) => each.name === name)),
      [],
    );
  });

  // The first section is the version in the making, or one that has just been released.
  it('is of one of the first two sections of the changelog', () => {
    const sections = readFileSync('CHANGELOG.md', 'utf8').match(/(?<=^## )\S+/gm) ?? [];
    const version = readRecordedVersion();
    assert.ok(
      sections.slice(0, 2).includes(version),
      `The record is of version ${version}, but ${sections[1]} was released since. Run: ${RECORD} --release=COMMIT`,
    );
  });
});

describe('A comparison with the record', () => {
  const recorded = { deploy: 'accepted', 'deploy: shop ran': '"migrate"' };
  const withoutCommand = { deploy: 'accepted' };
  const correcting = (now: Record<string, string | null>) => [{ case: '', reason: 'It was wrong.', now }];

  it('finds a field that today lacks, unless a correction names it', () => {
    assert.equal(findProblems(recorded, withoutCommand, []).length, 1);
    assert.deepEqual(findProblems(recorded, withoutCommand, correcting({ 'deploy: shop ran': null })), []);
  });

  it('finds a correction whose difference is gone, or has another value', () => {
    assert.match(findProblems(recorded, recorded, correcting({ deploy: 'accepted' })).join(), /out of date/);
    assert.match(findProblems(recorded, withoutCommand, correcting({ 'deploy: shop ran': '' })).join(), /out of date/);
  });
});
