import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { swapSizeMbFor } from '../../src/platforms/swarm/setup/userData';
import { folderOf } from '../cluster/apps/apps';
import { userData } from '../cluster/rig/login';
import type { SingleNode } from '../cluster/rig/singleNode';
import { UNRULY_APP } from '../cluster/rig/unrulyApp';
import { openOperator } from '../cluster/rig/window';
import { CARDS, startGuest } from './guest';
import { checkServing } from './serving';

/** Its build keeps 400 MB on the heap, and its page says how many megabytes of heap were in use. */
const PROJECT = {
  'package.json': JSON.stringify({ scripts: { build: 'node build.js', start: 'node server.js' } }),
  '.npmrc': 'audit=false\nupdate-notifier=false\n',
  'build.js': `globalThis.kept = Array.from({ length: 400 * 128 }, () => Array(1024).fill(0.5));
require('node:fs').writeFileSync('page', String(process.memoryUsage().heapUsed >> 20));`,
  'server.js': `require('node:http').createServer((_, reply) => reply.end(require('node:fs').readFileSync('page'))).listen(3000);`,
};

describe('A build that needs 400 MB of heap on a droplet of 512 MB', () => {
  const guest = startGuest(userData(swapSizeMbFor(10)));
  let node: SingleNode;
  let steady: string;
  before(async () => {
    node = await guest.logIn();
    assert.equal(await node.shell("until grep -sE '^(ready|failed)' /run/deis/base; do sleep 1; done"), 'ready');
    await node.form(CARDS.private.v4.address);
    await node.deploy('steady', UNRULY_APP);
    steady = await node.visit('steady', '/hold/20');
  });
  after(() => guest.stop());

  it("fails with the user's own Dockerfile, and names the line to add", (t) =>
    checkServing(t, node, steady, async () => {
      const Dockerfile = 'FROM node:20-slim\nCOPY build.js .\nRUN node build.js\n';
      await assert.rejects(
        node.deploy('own', { ...PROJECT, Dockerfile }),
        /before line 3: ENV NODE_OPTIONS=--max-old-space-size=768$/,
      );
    }));

  it('passes with the written Dockerfile, while another app answers every request', async (t) => {
    const operator = await openOperator('heap');
    t.after(() => operator.dispose());
    const [draft = assert.fail()] = await operator.deploys.draftDockerfiles(folderOf(PROJECT).folder);

    await checkServing(t, node, steady, () => node.deploy('written', { ...PROJECT, Dockerfile: draft.dockerfile }));
    assert.ok(Number(await node.visit('written')) >= 400);
  });
});
