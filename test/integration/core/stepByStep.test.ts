import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { nextStepOf } from '../../../src/core/model/cluster/guideSteps';
import { SUITE_LIMIT } from '../../suiteLimit';
import { SMALL } from '../faults/world';
import { Computer, context } from './window';

describe('a step-by-step setup on the practice cloud', SUITE_LIMIT, () => {
  const computer = new Computer();
  after(() => computer.dispose());

  it("The snapshot follows the guide's typed commands, and Resume Setup ends with an administrator", async () => {
    const operator = await computer.open();
    const spec = { ...SMALL, installPlatform: true, openPorts: true, stepByStep: true };
    const { id, nodes } = await operator.clusters.create(spec, context());
    const node = await operator.nodes.connect(id, nodes[1]?.name ?? '');
    const untilNext = async (step: string | undefined) => {
      for (;;) {
        await operator.refresh(id);
        const [cluster] = operator.snapshots();
        if (cluster !== undefined && nextStepOf(cluster)?.id === step) return cluster;
      }
    };

    for (const step of ['swap', 'configure', 'install', 'start', 'openPorts']) {
      const cluster = await untilNext(step);
      assert.deepEqual(
        [cluster.state, cluster.problem, cluster.exposure?.publicPorts],
        ['healthy', undefined, [22]],
        step,
      );
      const typed = await node.exec(['bash', '-c', nextStepOf(cluster)?.command ?? ''], { timeoutMs: Infinity });
      assert.equal(typed.exitCode, 0, typed.stderr);
    }
    const own = 'deisctl config platform set domain=example.com';
    await node.exec(['bash', '-c', own], { timeoutMs: Infinity });
    while (operator.snapshots()[0]?.domain !== 'example.com') await operator.refresh(id);
    assert.equal(operator.snapshots()[0]?.guideSteps?.find((step) => step.id === 'configure')?.command, own);

    await operator.clusters.resume(id, context());
    await operator.admin.finishSteps(id, context());

    const { problem, exposure } = await untilNext(undefined);
    assert.deepEqual([problem, exposure?.publicPorts], [undefined, [22, 80, 443, 2222]]);
    const { admin, isLoginValid, registration } = operator.admin.seen(id) ?? {};
    assert.deepEqual([admin, isLoginValid, registration], ['admin', true, 'admin_only']);
  });
});
