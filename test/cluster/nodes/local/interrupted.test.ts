import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { OperationContext } from '../../../../src/core/model/cluster/requests';
import { onMessage } from '../../../onMessage';
import { visit } from '../../apps/apps';
import { eventually } from '../../rig/eventually';
import { containers, nodesOf } from '../../rig/nodes';
import { context } from '../../rig/window';
import { readNames } from '../shell';
import { APP, assertWhole, openNodesWithApp, PAGE } from './cluster';

/** Cancels the change when a step has begun. */
async function interrupt(step: RegExp, change: (context: OperationContext) => Promise<unknown>): Promise<void> {
  const cancel = new AbortController();
  const report = onMessage((message) => {
    if (step.test(message)) setImmediate(() => cancel.abort());
  });
  await assert.rejects(change({ signal: cancel.signal, report }), { name: 'AbortError' });
}

it('An interrupted change of nodes', async (story) => {
  const cluster = await openNodesWithApp(story);
  const { operator, id } = cluster;
  const before = await readNames(cluster);
  const add = (given: OperationContext) => operator.members.add(id, given);

  await story.test('sends no visitor to a new node whose router knows no app', async () => {
    const address = (await operator.apps.addresses.findLocal(id, APP, context.signal)) ?? assert.fail();

    await interrupt(/Join the swarm/, add);

    await eventually(async () => {
      for (let i = 0; i < 10; i++) assert.equal(await visit(address), `200 ${PAGE}`);
    }, 30_000);
  });

  await story.test('is finished by Add Node, although the new machine has joined and is lost', async () => {
    await interrupt(/Copy the images|Update the records/, add);
    const added = (await nodesOf(id)).find(({ name }) => !before.includes(name)) ?? assert.fail();
    await containers.delete(added.id);

    assert.equal((await add(context)).node, added.name);

    await assertWhole(cluster);
  });

  await story.test('is finished by Remove Node, also for the leader', async () => {
    const { name } = (await cluster.look()).nodes.find(({ vote }) => vote === 'leader') ?? assert.fail();
    const { sentence } = await operator.members.forecast(id, 'remove', name);
    assert.equal(sentence, '3 Swarm members need 2 for a majority, so 1 may fail.');
    await interrupt(/from the swarm/, (cancelled) => operator.members.remove(id, name, cancelled));

    await operator.members.remove(id, name, context);

    assert.ok(!(await readNames(cluster)).includes(name));
    await assertWhole(cluster);
  });
});
