import assert from 'node:assert/strict';
import type { Container } from '../../../src/providers/local/containers';
import { eventually } from '../rig/eventually';
import { docker, nodesOf } from '../rig/nodes';
import { context, type OpenCluster } from '../rig/window';
import { PAGES, SITE } from './apps';
import type { Observer } from './observer';

/** Prints a line for each web process of the node. */
const ASK = `for id in $(docker ps -q --filter label=deis.type=web --filter health=healthy); do
  docker exec $id /.deis/busybox wget -T 10 -qO- http://${SITE}.internal || echo failed; echo; done`;

export async function observeInternalNames({ operator, id }: OpenCluster): Promise<Observer> {
  const callers = (await operator.apps.list(id, context.signal)).flatMap((app) => (app.id === SITE ? [] : app.id));
  await operator.ask(id, 'appSettings', 'setCallers', { app: SITE, callers }, context);

  const check = (nodes: readonly Container[]): Promise<void> =>
    eventually(async () => {
      const output = await Promise.all(nodes.map(({ container }) => docker(['exec', container, 'sh', '-c', ASK])));
      assert.deepEqual(new Set(output.flat().join('\n').match(/.+/g)), new Set([PAGES[SITE]]));
    });

  return {
    promise: 'every process reaches another app by its internal name',
    during: ({ others, hasQuorum }) => (hasQuorum ? check(others) : Promise.resolve()),
    after: async () => await check(await nodesOf(id)),
  };
}
