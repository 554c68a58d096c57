import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterError } from '../../../src/core/model/errors';
import { readProcesses } from '../../../src/ui/apps/scale';
import { readVariables } from '../../../src/ui/apps/setConfig';
import { readArguments } from '../../../src/ui/arguments';
import { readDeployArguments } from '../../../src/ui/deploy/deployArguments';

const rejects = (run: () => unknown, pattern: RegExp): void => {
  assert.throws(run, (error) => ClusterError.is(error, 'invalidInput') && pattern.test(error.message));
};

describe('The argument object of a command', () => {
  it('readArguments rejects values that are not objects', () => {
    rejects(() => readArguments('deis-1'), /must be an object, not "deis-1"/);
    rejects(() => readArguments([1]), /must be an object, not \[1\]/);
  });

  it('allow() rejects unknown argument names', () => {
    rejects(
      () => readArguments({ instance: 7 }).allow('instances', 'size'),
      /instance\. Valid arguments: instances, size/,
    );
  });

  it('string() rejects missing arguments and other types', () => {
    rejects(() => readArguments({}).string('cluster'), /"cluster" must be a non-empty string, but is missing/);
    rejects(() => readArguments({ cluster: 5 }).string('cluster'), /"cluster" must be a non-empty string, not 5/);
  });

  it('secret() keeps a wrong value out of its error', () => {
    rejects(() => readArguments({ password: 4711 }).secret('password'), /^"password" must be a non-empty string\.$/);
  });

  it('integer() rejects numbers outside the limits', () => {
    const limits = { min: 3, max: 9, fallback: 5 };
    assert.equal(readArguments({}).integer('instances', limits), 5);
    assert.equal(readArguments({ instances: 9 }).integer('instances', limits), 9);
    rejects(() => readArguments({ instances: 10 }).integer('instances', limits), /from 3 to 9, not 10/);
    rejects(() => readArguments({ instances: '5' }).integer('instances', limits), /from 3 to 9, not "5"/);
    rejects(() => readArguments({ instances: 4.5 }).integer('instances', limits), /integer/);
  });

  it('oneOf() rejects values that are not allowed', () => {
    const read = (value: unknown): string =>
      readArguments({ provider: value }).oneOf('provider', ['practice', 'digitalocean'], 'practice');
    assert.equal(read(undefined), 'practice');
    assert.equal(read('digitalocean'), 'digitalocean');
    rejects(() => read('aws'), /one of practice, digitalocean, not "aws"/);
  });

  it('An object keeps every key, and is neither empty nor a list', () => {
    const values = { constructor: 'a', prototype: null };
    assert.deepEqual(readVariables(readArguments({ values })), values);
    assert.deepEqual(readProcesses(readArguments({ processes: { constructor: 2 } })), { constructor: 2 });
    for (const processes of [{}, [1], { web: '2' }, null])
      rejects(() => readProcesses(readArguments({ processes })), /"processes" must be an object with a number/);
  });

  it('An error repeats neither a variable nor a login', () => {
    rejects(() => readVariables(readArguments({ values: { A: 'tea', B: 1 } })), /^"values" must be an object(?!.*tea)/);
    const args = readArguments({ app: 'shop', image: 'nginx', login: { password: 'tea' } });
    rejects(() => readDeployArguments({} as never, args), /^"login" must be an object(?!.*tea)/);
  });

  it('confirmed() accepts only "confirmed": true', () => {
    rejects(() => readArguments({}).confirmed('Creating a cluster'), /Creating a cluster needs "confirmed": true/);
    rejects(() => readArguments({ confirmed: 'true' }).confirmed('It'), /needs "confirmed": true/);
    assert.doesNotThrow(() => readArguments({ confirmed: true }).confirmed('It'));
  });
});
