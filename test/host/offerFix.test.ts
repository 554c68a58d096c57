import assert from 'node:assert/strict';
import { DeployFailure, type Fix } from '../../src/core/model/deploys/deployFailure';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import * as rules from '../../src/protocol/rules';
import type { Services } from '../../src/ui/calls/services';
import { offerFix } from '../../src/ui/deploy/offerFix';
import { appTarget } from '../../src/ui/target';
import { answerBoxes } from './window';

describe('The button after a failed deploy', () => {
  const cluster = { id: 'deis-aaaaa', name: 'deis' } as ClusterSnapshot;
  let done: unknown[];
  let boxes: ReturnType<typeof answerBoxes> | undefined;
  beforeEach(() => (done = []));
  afterEach(() => boxes?.restore());

  const apps = {
    rulesOf: () => rules,
    readDetails: async () => ({ settings: { commands: ['worker: work'] } }),
    setConfig: async (_id: string, _app: string, values: object) => done.push(values),
    setSettings: async (_id: string, _app: string, settings: object) => done.push(settings),
  };
  const services = {
    operator: { get: async () => ({ apps }), find: () => cluster },
    log: { error: () => undefined },
  } as unknown as Services;

  /** The stand-ins answer at once, so all has happened by the next turn of the event loop. */
  async function fail(fix: Fix, ...answers: (string | undefined)[]): Promise<void> {
    boxes?.restore();
    boxes = answerBoxes(...answers);
    const error = new DeployFailure('It ended.', { code: 'unitFailed' }, { advice: 'Do this.', fix });
    const deployAgain = async ({ counts }: { counts?: object | undefined }) => void done.push(counts ?? 'deployed');
    assert.ok(
      offerFix(services, error, { target: appTarget(cluster, { name: 'shop' }), showOutput: () => 0, deployAgain }),
    );
    await new Promise(setImmediate);
  }

  it('sets all missing values and deploys again, or does nothing if one is cancelled', async () => {
    const fix = { kind: 'setValues', values: { A: '', B: '' } } as const;
    await fail(fix, 'Set Variables and Deploy Again…', '1', undefined);
    await fail(fix, 'Set Variables and Deploy Again…', '1', '2');
    assert.deepEqual(done, [{ A: '1', B: '2' }, 'deployed']);
    assert.equal(boxes?.shown[0]?.text, 'The deploy failed. Do this.');
  });

  it('runs a program without a port as the only worker', async () => {
    await fail({ kind: 'runAsWorker', command: 'bot' }, 'Run as Worker and Deploy Again');
    assert.deepEqual(done, [{ commands: ['worker: bot'] }, { web: 0, worker: 1 }]);
  });

  it('adds a release command, and keeps the other commands', async () => {
    await fail({ kind: 'addReleaseCommand', command: '' }, 'Add Release Command and Deploy Again…', 'migrate');
    assert.deepEqual(done, [{ commands: ['worker: work', 'release: migrate'] }, 'deployed']);
  });
});
