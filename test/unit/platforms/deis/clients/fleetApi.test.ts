import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import { createFleetApi } from '../../../../../src/platforms/deis/clients/fleetClient';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { UnitOption } from '../../../../../src/platforms/deis/model/units';
import { recordedReply, trace } from '../../../core/parse/traces';
import { createNode, reply } from '../../../adapters/nodeStub';

const fleet = createFleetApi();
const SLEEP: UnitOption[] = [{ section: 'Service', name: 'ExecStart', value: '/bin/sleep infinity' }];
const hasCode =
  (...codes: ClusterError['code'][]) =>
  (error: unknown): boolean =>
    ClusterError.is(error, ...codes);

describe('The lists of fleet', () => {
  it('all pages of a list are read through the socket of the node', async () => {
    const { node, requests } = createNode(({ path }) =>
      recordedReply(path.includes('nextPageToken') ? 'fleet-api/state-page2.json' : 'fleet-api/state-page1.json'),
    );

    const rows = await fleet.listInstances(node);

    assert.equal(new Set(rows.map((row) => `${row.name} ${row.machineId}`)).size, rows.length);
    assert.ok(rows.length > 130);
    assert.deepEqual(
      requests.map(({ path, target }) => [path, target]),
      [
        ['/fleet/v1/state', { socketPath: '/var/run/fleet.sock' }],
        ['/fleet/v1/state?nextPageToken=ZAACAA%3D%3D', { socketPath: '/var/run/fleet.sock' }],
      ],
    );
  });

  it('a list whose page links to itself is refused', async () => {
    const { node, requests } = createNode(() => reply(200, trace('fleet-api/units-page1.json')));
    await assert.rejects(fleet.listUnits(node), hasCode('badReply'));
    assert.equal(requests.length, 2);
  });

  it('a list rejects with fleetUnavailable while fleetd has no etcd', async () => {
    for (const file of ['api-machines', 'api-state', 'api-units']) {
      const { node } = createNode(() => recordedReply(`no-quorum/${file}.json`));
      await assert.rejects(fleet.listMachines(node), hasCode('fleetUnavailable'), file);
    }
    const { node } = createNode(() => reply(500));
    await assert.rejects(fleet.listUnits(node), hasCode('fleetUnavailable'));
  });

  it('a list rejects with fleetUnavailable if the socket fails, but a lost SSH connection keeps its code', async () => {
    const gone = createNode(() => new Error('Channel open failure: connect failed'));
    await assert.rejects(fleet.listMachines(gone.node), hasCode('fleetUnavailable'));
    const late = createNode(() => new ClusterError('late', { code: 'timedOut' }));
    await assert.rejects(fleet.listMachines(late.node), hasCode('fleetUnavailable'));
    const cut = createNode(() => new ClusterError('cut', { code: 'sshClosed' }));
    await assert.rejects(fleet.listMachines(cut.node), hasCode('sshClosed'));
  });

  it('an aborted list rejects with the reason', async () => {
    const { node } = createNode(() => new Error('socket hang up'));
    const reason = new DOMException('enough', 'AbortError');
    await assert.rejects(fleet.listMachines(node, AbortSignal.abort(reason)), reason);
  });
});

describe('A unit in fleet', () => {
  it('a missing unit is undefined', async () => {
    const { node } = createNode(() => recordedReply('fleet-api/unit-unknown.json'));
    assert.equal(await fleet.getUnit(node, 'nosuch.service'), undefined);
  });

  it('the name of a unit is escaped as in fleetctl', async () => {
    const { node, requests } = createNode(() => recordedReply('fleet-api/unit-one.json'));
    await fleet.getUnit(node, 'deis-router@1.service');
    assert.equal(requests[0]?.path, '/fleet/v1/units/deis-router@1.service');
  });

  it('a unit is created with the content type that fleet accepts', async () => {
    const { node, requests } = createNode(() => recordedReply('fleet-api/put-unit-create.json'));

    await fleet.putUnit(node, { name: 'a.service', desiredState: 'launched', options: SLEEP });

    assert.equal(requests.length, 1);
    assert.equal(requests[0]?.method, 'PUT');
    assert.equal(requests[0].body?.contentType, 'application/json');
    assert.deepEqual(JSON.parse(requests[0].body.text), {
      name: 'a.service',
      desiredState: 'launched',
      options: SLEEP,
    });
  });

  it('the state of a unit is changed without sending its contents', async () => {
    const { node, requests } = createNode(() => recordedReply('fleet-api/put-unit-desired-loaded.json'));
    await fleet.putUnit(node, { name: 'a.service', desiredState: 'loaded' });
    assert.deepEqual(JSON.parse(requests[0]?.body?.text ?? ''), { name: 'a.service', desiredState: 'loaded' });
  });

  it('an error is reported if fleet 0.11 ignores new contents of a unit', async () => {
    const { node } = createNode(({ method }) =>
      recordedReply(method === 'PUT' ? 'fleet-0.11.7/api-put-changed.json' : 'fleet-0.11.7/api-unit.json'),
    );
    const changed = [{ section: 'Service', name: 'ExecStart', value: '/bin/sleep 999' }];

    await assert.rejects(
      fleet.putUnit(node, { name: 'a.service', desiredState: 'launched', options: changed }),
      (error) => hasCode('unitFailed')(error) && String(error).includes('Destroy the unit first'),
    );
    await fleet.putUnit(node, { name: 'a.service', desiredState: 'launched', options: SLEEP });
  });

  it('changing a missing unit rejects with notFound, and other errors have the message of fleet', async () => {
    const absent = createNode(() => recordedReply('fleet-api/put-unit-no-options.json'));
    await assert.rejects(
      fleet.putUnit(absent.node, { name: 'new.service', desiredState: 'launched' }),
      hasCode('notFound'),
    );
    const bad = createNode(() => recordedReply('fleet-api/put-unit-bad-xfleet.json'));
    await assert.rejects(
      fleet.putUnit(bad.node, { name: 'a.service', desiredState: 'inactive', options: SLEEP }),
      /MachineID cannot be used with Global/,
    );
  });

  it('deleting a unit succeeds if it is already gone', async () => {
    for (const file of ['delete-unit-ok', 'delete-unit-never-existed']) {
      const { node } = createNode(() => recordedReply(`fleet-api/${file}.json`));
      await fleet.deleteUnit(node, 'a.service');
    }
    const poisoned = createNode(() => recordedReply('fleet-api/poison-6-delete.json'));
    await assert.rejects(
      fleet.deleteUnit(poisoned.node, 'poison.service'),
      /fleet's data of poison\.service is damaged/,
    );
  });

  it('an invalid state is refused before it damages the registry of fleet', async () => {
    const { node, requests } = createNode(() => reply(204));
    // What a caller without types might pass on from somewhere else.
    const desiredState = JSON.parse('"running"') as 'launched';

    await assert.rejects(fleet.putUnit(node, { name: 'a.service', desiredState }), hasCode('invalidInput'));
    assert.equal(requests.length, 0);
  });

  it("names and options that fleet can't read back are refused", async () => {
    const { node, requests } = createNode(() => reply(204));
    const put = (name: string, options: UnitOption[] = SLEEP): Promise<void> =>
      fleet.putUnit(node, { name, desiredState: 'inactive', options });
    const option = (value: string): UnitOption[] => [{ section: 'Service', name: 'ExecStart', value }];

    for (const name of [
      '',
      'a',
      '.service',
      'a.bogus',
      'a b.service',
      '../x.service',
      'a/b.service',
      `${'a'.repeat(256)}.service`,
    ]) {
      await assert.rejects(put(name), hasCode('invalidInput'), name);
    }
    for (const value of ['/bin/true\nExecStop=/bin/false', 'a\r', '/bin/true \\', 'x'.repeat(2048)]) {
      await assert.rejects(put('a.service', option(value)), hasCode('invalidInput'));
    }
    await assert.rejects(put('a.service', []), hasCode('invalidInput'));
    await assert.rejects(put('a.service', [{ section: 'Ser]vice', name: 'A', value: 'b' }]), hasCode('invalidInput'));
    assert.equal(requests.length, 0);
  });

  it('the name of a unit is always escaped in the path', async () => {
    await fc.assert(
      fc.asyncProperty(fc.string({ unit: 'binary', maxLength: 20 }), async (text) => {
        const { node, requests } = createNode(() => reply(404));
        await fleet.getUnit(node, `${text}.service`).catch(() => undefined);
        assert.ok(requests.every(({ path }) => /^\/fleet\/v1\/units\/[A-Za-z0-9:_.@%-]+\.service$/.test(path)));
      }),
      { seed: 2016, numRuns: 200 },
    );
  });
});
