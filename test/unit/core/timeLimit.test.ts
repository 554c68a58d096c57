import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { timeLimit } from '../../../src/core/model/timeLimit';

it('A time limit that is combined with another signal outlasts a garbage collection', async () => {
  setFlagsFromString('--expose-gc');
  const limit = new WeakRef(timeLimit(60_000));
  AbortSignal.any([new AbortController().signal, limit.deref() ?? assert.fail()]);
  await setImmediate();
  (runInNewContext('gc') as () => void)();
  assert.notEqual(limit.deref(), undefined);
});
