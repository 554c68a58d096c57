import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { releasePush } from '../../../../../src/platforms/deis/deploy/releasePush';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { Run } from '../../../../../src/core/ports/step';
import { FakeController, type FakeApp } from '../apps/fakeController';
import { context, Harness } from '../../../fakes/harness';
import { runAsAdministrator } from './runAsAdministrator';

describe('A release by git push that the real controller refuses', () => {
  let harness: Harness;
  let run: Run;
  let shop: FakeApp;
  before(async () => {
    harness = await Harness.create();
    run = await runAsAdministrator(harness);
  });
  beforeEach(() => {
    const controller = new FakeController();
    Object.assign(harness.world.platform.clients, { controllers: controller.api });
    shop = controller.add('shop', 2);
  });
  after(() => harness.dispose());

  /** Resolves with what is reported meanwhile. */
  async function fail(output: string, error?: ClusterError): Promise<string[]> {
    const reports: string[] = [];
    const deploy = { ...context(), report: (message: string) => void reports.push(message), write: () => undefined };
    await assert.rejects(
      releasePush(run, { app: 'shop', isNewApp: false }, deploy, async (_run, { write }) => {
        write(`remote: -----> Launching... \n${output}`);
        await Promise.resolve();
        if (error !== undefined) throw error;
      }),
      /could not release it\. Run Show App Logs to see why\.$/,
    );
    return reports;
  }

  it('A push that is declined without a reason during the release is not taken for a lost connection', async () => {
    const declined = new ClusterError('git push failed.', { code: 'buildFailed' });

    assert.deepEqual(await fail('!\tHEAD:master\t[remote rejected] (pre-receive hook declined)\n', declined), []);
  });

  it('A release that was withdrawn is a failure although deis-builder reports the earlier one as deployed', async () => {
    await fail('remote:        done, shop:v3 deployed to Deis\n');

    assert.deepEqual([shop.processes.length, shop.releases.length], [2, 3]);
  });
});
