import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import type { ClusterSpec } from '../../../../../src/core/model/cluster/cluster';
import type { GuideStep } from '../../../../../src/core/model/cluster/guideSteps';
import type { ClusterSnapshot } from '../../../../../src/core/model/cluster/snapshot';
import { openPorts } from '../../../../../src/ui/admin/openPorts';
import { platformCommand } from '../../../../../src/ui/admin/platform';
import type { Command, Services } from '../../../../../src/ui/calls/services';
import { LazyOperator } from '../../../../../src/ui/lazyOperator';
import { tellNextStep } from '../../../../../src/ui/setup/nextStep';
import { Target } from '../../../../../src/ui/target';
import { SPEC } from '../../../../samples';
import { context, Harness } from '../../../../unit/fakes/harness';

const LAST_STEP: GuideStep = { id: 'openPorts', command: '', explanation: '', isDone: false };

/** A cluster whose snapshot also has `seen`. The user confirms each dialog, and `shown` collects the notifications. */
async function open(t: TestContext, spec: ClusterSpec, seen: Partial<ClusterSnapshot>) {
  const { harness, operator, id } = await Harness.withCluster(spec);
  const before = { ...vscode.window };
  const shown: string[] = [];
  const show = (text: string, options: unknown, button?: string) =>
    Promise.resolve(typeof options === 'object' ? button : void shown.push(text));
  Object.assign(vscode.window, { showInformationMessage: show, showWarningMessage: show });
  t.after(() => {
    const { showInformationMessage, showWarningMessage } = before;
    Object.assign(vscode.window, { showInformationMessage, showWarningMessage });
    return harness.dispose();
  });
  const snapshots = () => operator.snapshots().map((cluster) => ({ ...cluster, ...seen }));
  const lazy = new LazyOperator(
    () => Promise.resolve({ ...operator, snapshots }),
    () => Promise.resolve(true),
  );
  const run = async (command: Command) =>
    await command({ operator: lazy } as Services, { by: 'user', target: new Target(id) });
  return { world: harness.world, operator, id, snapshots, shown, run };
}

describe('The commands of the platform', () => {
  it('The advice calls the ports closed only if they are', async (t) => {
    const { snapshots, shown } = await open(t, { ...SPEC, stepByStep: true }, { guideSteps: [LAST_STEP] });
    const [cluster = assert.fail()] = snapshots();

    for (const publicPorts of [[22], [22, 80, 443, 2222]])
      await tellNextStep({ ...cluster, exposure: { bare: [], opened: [], publicPorts } }, 'Done.');

    assert.deepEqual(shown, [
      'Done. Its ports are still closed. Next, run Open Router Ports.',
      'Done. The setup has not finished. Next, run Open Router Ports.',
    ]);
  });

  it('After a typed uninstall and Uninstall Platform, Resume Setup does not install the platform again', async (t) => {
    const { world, operator, id, shown, run } = await open(t, SPEC, {
      platform: { state: 'notInstalled', missing: [], stopped: [] },
      quorum: { isHeld: true } as NonNullable<ClusterSnapshot['quorum']>,
    });
    const installed = () => [...world.cluster.units.keys()].filter((name) => name.startsWith('deis-'));
    for (const name of installed()) world.cluster.units.delete(name);

    await run(platformCommand('uninstall'));
    await operator.clusters.resume(id, context());

    assert.match(shown.join(), /The platform is not installed/);
    assert.deepEqual(installed(), []);
  });

  for (const isTaken of [false, true])
    it(`Open Router Ports ${isTaken ? 'says if no administrator could be created' : 'ends the setup'}`, async (t) => {
      const { world, operator, id, shown, run } = await open(
        t,
        { ...SPEC, stepByStep: true },
        { guideSteps: [LAST_STEP] },
      );
      if (isTaken) world.controller.users.push({ username: 'ann', password: 'her-password', email: '', isAdmin: true });
      await operator.installation.registerSwap(id, context());
      await operator.platformConfig.change(id, {}, context());
      for (const verb of ['install', 'start'] as const) await operator.installation.run(id, verb, context());

      const { mock } = t.mock.method(vscode.window, 'showInformationMessage');

      await run(openPorts);

      const buttons = mock.calls.flatMap((call): unknown[] => call.arguments.slice(1));
      assert.deepEqual(buttons, isTaken ? [] : ['Deploy App…']);
      mock.restore();
      assert.equal(shown.join().includes('The setup is complete'), !isTaken);
      assert.equal(/No administrator could be created.*Log In as Administrator/.test(shown.join()), isTaken);
    });
});
