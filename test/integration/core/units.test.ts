import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { BUILDER } from '../../../src/platforms/deis/model/platformUnits';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import type { ShellChannel } from '../../../src/core/ports/nodeConnection';
import { saveHostKeys, saveKey, sshCommand } from '../../../src/ui/terminals/sshCommand';
import { SMALL } from '../faults/world';
import { fileSecrets, openReadyClusterOn } from '../readyCluster';
import { Computer, context } from './window';
import { MAX_WAIT_MS } from '../../../practice/test/integration/support';
import { SUITE_LIMIT } from '../../suiteLimit';
import { systemctl } from '../../../src/core/ssh/systemctl';

const run = promisify(execFile);
const ROUTER = 'deis-router@1.service';

/** Types a line and resolves with what came until `end`. */
async function type(shell: ShellChannel, line: string, end: RegExp): Promise<string> {
  let text = '';
  return await new Promise((resolve) => {
    shell.onData((piece) => {
      text += piece;
      if (end.test(text)) resolve(text);
    });
    shell.write(`${line}\n`);
  });
}

describe('one unit of a running cluster', SUITE_LIMIT, () => {
  const computer = new Computer(fileSecrets);
  let operator: Operator;
  let cluster: ClusterSnapshot;
  before(async () => {
    ({ operator } = await openReadyClusterOn(computer, { ...SMALL, installPlatform: true }));
    cluster = operator.snapshots()[0] ?? assert.fail('no cluster');
  });
  after(() => computer.dispose());

  const stateOf = (name: string): string | undefined =>
    operator.snapshots()[0]?.units.find((unit) => unit.name === name)?.active;

  it('A unit can be stopped, started and restarted', async () => {
    await operator.units.run(cluster.id, ROUTER, 'stop', context());
    assert.equal(stateOf(ROUTER), 'inactive');
    await operator.units.run(cluster.id, ROUTER, 'start', context());
    assert.equal(stateOf(ROUTER), 'active');
    await operator.units.run(cluster.id, ROUTER, 'restart', context());
    assert.equal(stateOf(ROUTER), 'active');
  });

  it('Start Unit starts a unit that was stopped with systemctl on its node', async () => {
    const home = cluster.units.find(({ name }) => name === ROUTER)?.node ?? assert.fail('no router');
    const node = await operator.nodes.connect(cluster.id, home);
    await node.exec(systemctl.stop(ROUTER));
    node.dispose();
    const end = performance.now() + MAX_WAIT_MS;
    while (stateOf(ROUTER) !== 'inactive') {
      assert.ok(performance.now() < end, 'fleet reports that it is stopped');
      await operator.refresh(cluster.id);
    }

    await operator.units.run(cluster.id, ROUTER, 'start', context());

    assert.equal(stateOf(ROUTER), 'active');
  });

  it('Start Unit and Restart Unit say why the builder dies while systemd waits for its port', async () => {
    const cantStart = { code: 'unitFailed', message: /can't start on small-\d\..*failed to build deis\/slugbuilder/ };
    await operator.faults.start('practice', { kind: 'builder-fails' });
    try {
      await assert.rejects(operator.units.run(cluster.id, BUILDER, 'restart', context()), cantStart);
      await assert.rejects(operator.units.run(cluster.id, BUILDER, 'start', context()), cantStart);
    } finally {
      await operator.faults.end('practice');
    }
    await operator.units.run(cluster.id, BUILDER, 'start', context());
    assert.equal(stateOf(BUILDER), 'active');
  });

  it('A unit’s file reads as it was submitted', async () => {
    const text = await operator.units.readFile(cluster.id, 'swapon.service', context().signal);
    assert.match(text, /^\[Unit\]\n[^]*\n\n\[Service\]\n[^]*\n\n\[X-Fleet\]\nGlobal=true\n$/);
  });

  it("fleetctl reads a unit's journal from another node, with an agent that holds this cluster's key only", async () => {
    const home = cluster.units.find(({ name }) => name === 'deis-controller.service')?.node;
    const other = cluster.nodes.find(({ name }) => name !== home)?.name ?? '';
    const node = await operator.nodes.connect(cluster.id, other);
    const shell = await node.openShell({ columns: 200, rows: 50 });

    assert.match(await type(shell, 'ssh-add -l | wc -l; echo END$((1+1))', /END2/), /\n1\r?\n/);
    await type(shell, 'fleetctl journal --lines=1 deis-controller.service; echo END$((1+2))', /yes\/no/);
    assert.match(await type(shell, 'yes', /END3/), /systemd\[1\]|deis-controller/);
    shell.dispose();
    node.dispose();
  });

  it('The copied ssh line logs in to a node without a question', async () => {
    const access = await operator.nodes.readAccess(cluster.id, 'small-2');
    const keyFile = path.join(computer.folder, "it's a key");
    await saveKey(keyFile, access);
    await saveHostKeys(keyFile, access);
    assert.equal(statSync(keyFile).mode & 0o777, 0o600);

    const { stdout } = await run('sh', ['-c', `${sshCommand(access, keyFile)} -o BatchMode=yes hostname`]);
    assert.equal(stdout.trim(), 'small-2');
  });
});
