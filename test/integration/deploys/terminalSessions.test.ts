/** Which keys may use the terminal, and when a command is ended, against the agent's real code. */
import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { describe, it } from 'node:test';
import { updateGit } from '../../../src/agent/cluster/gitRecord';
import { createGitHandler } from '../../../src/agent/daemon/gitSocket';
import { TERMINAL_LIMITS } from '../../../src/agent/git/sshd';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { textOf } from './computer';
import { GIT_KEY } from './memoryCluster';
import { shop } from './terminalShop';

describe('A key', () => {
  it('without the right can push, but not operate', async (t) => {
    const { computer, setRight, refusalOf } = await shop(t);
    await setRight(false);
    for (const line of ['apps', 'logs', 'ps:scale web=0', 'run true', 'run --raw true', 'pg:dump'])
      assert.match(await refusalOf(line), /can only push/);
    assert.match(textOf(await computer.push('shop')), /Released/);
  });

  it('can read, but change nothing, while a node has an old agent', async (t) => {
    const { nodes, stdoutOf, refusalOf } = await shop(t);
    nodes.nodes[2].report = { agentVersion: 8 };
    await nodes.pass(20);
    assert.match(await stdoutOf('releases'), /v1/);
    for (const line of ['ps:scale web=1', 'ps:restart', 'run true'])
      assert.match(await refusalOf(line), /needs a newer agent on node-3\. Run Repair Cluster in VS Code/);
  });

  it("reaches none of the extension's requests", async (t) => {
    const { cluster } = await shop(t);
    const line = JSON.stringify({ command: 'destroyApp', name: 'destroyApp', app: 'shop', fingerprint: GIT_KEY });
    await assert.rejects(
      cluster.onAgent((agent) => createGitHandler(agent)(UNREAD_STREAM, line)),
      /command is not valid/,
    );
  });

  it('that is removed loses its open commands', async (t) => {
    const { cluster, nodes, start } = await shop(t);
    const { printed } = start('logs --follow');
    await nodes.pass(5);
    assert.equal(printed.code, undefined);
    await cluster.onAgent(() => updateGit((git) => ({ ...git, revision: git.revision + 1, keys: [] })));
    await nodes.pass(5);
    assert.deepEqual([printed.code, /Your key was removed/.test(printed.stderr)], [1, true]);
  });

  it('is told that there is no quorum', async (t) => {
    const { nodes, node, refusalOf } = await shop(t);
    nodes.cutOff = [node];
    await nodes.pass(30);
    assert.match(await refusalOf('info'), /reaches 1 of 3 nodes.*no quorum/);
  });
});

describe('Commands that stay open', () => {
  it('leave room for a change, and free their place when their client vanishes', async (t) => {
    const { nodes, start, stdoutOf, refusalOf } = await shop(t);
    const open = Array.from({ length: TERMINAL_LIMITS.sessions - 1 }, () => start('logs --follow'));
    await nodes.pass(1);
    assert.match(await refusalOf('run true'), /which is its limit/);
    await stdoutOf('ps:scale web=4');
    open[0]?.leave();
    await nodes.pass(1);
    await stdoutOf('run true');
  });

  it('end after their time', async (t) => {
    const { nodes, start } = await shop(t);
    const { minutes } = TERMINAL_LIMITS;
    t.after(() => Object.assign(TERMINAL_LIMITS, { minutes }));
    Object.assign(TERMINAL_LIMITS, { minutes: 2 });
    const waiting = start('config:set', new PassThrough());
    const following = start('logs --follow');
    await nodes.pass(TERMINAL_LIMITS.inputSeconds + 1);
    assert.match(waiting.printed.stderr, /input did not end/);
    await nodes.pass(60);
    assert.match(following.printed.stderr, /ended after 2 minutes/);
  });
});
