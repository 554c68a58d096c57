/**
 * Programs get the recorded result of each case. After a change that is meant to alter one, renew the records and read the diff:
 *   DEIS_RENEW=1 npm run test:integration -- promise/
 * DEIS_TEST_CASES=TEXT runs or renews only the cases with that text in their name.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { seedOf } from '../../faults/random.mjs';
import { IS_LONG } from '../../form';
import { COMMITS } from './commits';
import { EDITS } from './edits';
import { HISTORIES } from './histories';
import type { Fields } from './observedCluster';
import { firstDeployOf, listProjects } from './projects';
import { records, states } from './records';
import { laterDeployOf } from './runningApps';
import { Trial, type Case } from './trial';

const RENEWS = process.env['DEIS_RENEW'] === '1';
const PLAYS_ALL = IS_LONG || RENEWS;
const onPosix = { skip: process.platform === 'win32' && 'needs a POSIX system' };

/** A push takes longer than a deploy, so CI pushes only the running sites and this test's own projects. */
const isPushedInCi = (name: string): boolean => name.startsWith('promise/');

const projects = listProjects();
const cases = [
  ...projects.map((project) => firstDeployOf(project, !PLAYS_ALL && !isPushedInCi(project.name))),
  ...projects.filter(({ name }) => states.has(name)).map(laterDeployOf),
  ...HISTORIES,
  ...COMMITS,
  ...EDITS,
];

/** CI has time for the cases about plans, sites, commits and edits, one history, and a quarter of the others. A case's name decides, so the choice is stable. */
function isSelected({ name }: Case): boolean {
  const wanted = process.env['DEIS_TEST_CASES'];
  if (wanted !== undefined) return name.includes(wanted);
  if (PLAYS_ALL) return true;
  if (name.startsWith('histories/')) return name === HISTORIES[0]?.name;
  return /(?:^|\/)(?:plans|subfolders|promise|running|commits|edits)\//.test(name) || seedOf(name) % 4 === 0;
}

function describeDifferences({ name, skipsPushes }: Case, today: Fields): string[] {
  if (!records.has(name)) return ['This case has no record.'];
  const recorded = records.read(name) as Fields;
  const show = (value: string | undefined): string => JSON.stringify(value ?? null);
  return Object.keys({ ...recorded, ...today })
    .filter((field) => recorded[field] !== today[field] && !(skipsPushes === true && field.startsWith('push ')))
    .map((field) => `${show(field)} is recorded as ${show(recorded[field])}, and is ${show(today[field])} now.`);
}

describe('A program gets the recorded result', onPosix, () => {
  const selected = cases.filter(isSelected);
  for (const chosen of selected)
    it(chosen.name, async (t) => {
      const { result, refusals } = await Trial.play(t, chosen);
      if (RENEWS) records.write(chosen.name, result);

      const differences = describeDifferences(chosen, result);
      const advice = `If that is meant, run: DEIS_RENEW=1 DEIS_TEST_CASES=${chosen.name} npm run test:integration -- promise/`;
      if (differences.length > 0) assert.fail([...differences, ...refusals, advice].join('\n'));
    });

  it('has no record or state without a case', () => {
    assert.deepEqual(
      [...records.list(), ...states.list()].filter((name) => !cases.some((each) => each.name === name)),
      [],
    );
  });
});
