import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { preflightAgainst, UNUSABLE_ANSWERS } from './unusableAnswers';

describe('preflight where nothing gives a usable answer', { concurrency: true }, () => {
  for (const [what, answer] of Object.entries(UNUSABLE_ANSWERS)) {
    it(`Preflight ends with warnings only when an endpoint ${what}`, { timeout: 600_000 }, async () => {
      const { obstacles, verdicts } = await preflightAgainst(answer);

      assert.deepEqual([...new Set(verdicts.map(({ state }) => state))], ['unknown']);
      assert.ok(obstacles.length > 0 && obstacles.every(({ isWarning }) => isWarning));
    });
  }
});
