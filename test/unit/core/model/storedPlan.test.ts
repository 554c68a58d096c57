import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as v from 'valibot';
import { fromStoredPlan, fromWorkspacePlan, toStoredPlan } from '../../../../src/core/model/storedPlan';
import { KeptPlanSchema } from '../../../../src/protocol/deploy/keptPlan';

const parts = { '/app': true, '/paths': false };
const OF_0_4 = { isPlanned: true, usesCompose: false, choices: parts };
const OF_0_5 = { ...OF_0_4, app: 'shop', parts, apps: {}, shown: ['ofValue', 'ofNote'] };
const OF_0_6 = { ...OF_0_5, shown: ['v2', 'ofNote'] };
const withMarks = (...marks: string[]) => ({
  ...OF_0_6,
  parts: { ...parts, ...Object.fromEntries(marks.map((mark) => [mark, true])) },
});

const EARLIER = { ...OF_0_5, isFromFile: false, rulesVersion: 1, notesVersion: 1, shown: ['ofNote'] };
const CURRENT = { ...EARLIER, rulesVersion: 2, notesVersion: 2 };

describe('A stored plan', () => {
  const records = [
    ['0.5.0', OF_0_5, { ...EARLIER, shown: [], shownWithValues: OF_0_5.shown }],
    ['0.6.0', OF_0_6, EARLIER],
    ['0.6.0 that 0.7.0 has deployed again', withMarks('reread/2'), { ...EARLIER, notesVersion: 2 }],
    ['0.7.0', withMarks('rules/2'), CURRENT],
    ['0.7.0 for a site', withMarks('rules/2', 'folders:.,backend'), { ...CURRENT, folders: ['.', 'backend'] }],
    ['0.7.0 that has chosen no folder', withMarks('rules/2', 'folders:'), { ...CURRENT, folders: [] }],
  ] as const;
  for (const [version, stored, kept] of records)
    it(`of version ${version} is read without its marks, and is stored as it was`, () => {
      assert.deepEqual(fromStoredPlan(stored), kept);
      assert.deepEqual(v.parse(KeptPlanSchema, toStoredPlan(fromStoredPlan(stored))), stored);
    });

  it('of version 0.4.0, which only the workspace has, keeps its choices and the first rules', () => {
    assert.deepEqual(fromWorkspacePlan('shop', OF_0_4), { ...EARLIER, parts: {}, shown: [] });
  });

  it('of a deis.jsonc loses only that fact on an agent that drops the field "version"', () => {
    const kept = { ...CURRENT, isFromFile: true, choices: {}, parts: {}, shown: ['shop-api'] };
    const stored = v.parse(KeptPlanSchema, toStoredPlan(kept));
    assert.deepEqual(fromStoredPlan(stored), kept);
    assert.deepEqual(fromStoredPlan(v.parse(v.omit(KeptPlanSchema, ['version']), stored)), {
      ...kept,
      isFromFile: false,
    });
  });
});
