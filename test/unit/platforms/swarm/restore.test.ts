import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { NodeConnection } from '../../../../src/core/ports/nodeConnection';
import { chooseRequest } from '../../../../src/platforms/swarm/restore/swarmRestores';
import type { Input, NodeStatus } from '../../../../src/protocol';

it('An old agent gets only a restore that deletes no kept data and ignores no argument', async () => {
  const isSent = async (replaced: number | undefined, input: Partial<Input<'restoreAtOnce'>> = {}) => {
    const stdout = replaced === undefined ? '' : `?column?\nreplaced: ${replaced}\n`;
    const name = await chooseRequest(
      { exec: async () => ({ stdout }) } as unknown as NodeConnection,
      { agent: { version: 2 } } as NodeStatus,
      { app: 'shop', source: { kind: 'file', bytes: 1 }, allowMissing: false, deleteKept: [], ...input },
      new AbortController().signal,
    );
    return name === 'restoreDatabase';
  };
  const undo = { kind: 'undo' } as const;
  assert.deepEqual(await Promise.all([isSent(0), isSent(1, { source: undo })]), [true, true]);
  const refused = [
    isSent(1),
    isSent(undefined),
    isSent(0, { allowMissing: true }),
    isSent(0, { deleteKept: ['deis_loaded_1'] }),
    isSent(2, { source: undo }),
    isSent(1, { source: { ...undo, id: 'deis_replaced_1' } }),
  ];
  assert.deepEqual(await Promise.all(refused), Array(6).fill(false));
});
