import assert from 'node:assert/strict';
import { it } from 'node:test';
import { FakeSystem } from './fakes/fakeSystem';

it('A test with two simulated systems leaves the real clock to the next test', async (t) => {
  const real = Date.now;
  await t.test('has two', (inner) => void [new FakeSystem(inner), new FakeSystem(inner)]);
  assert.equal(Date.now, real);
});
