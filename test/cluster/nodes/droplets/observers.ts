/** What must hold through the steps. The observers of outages need `docker exec`, so they can't watch droplets. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Message } from '../../../../src/agent/cluster/alertsRecord';
import { startReceiver } from '../../../webhookReceiver';
import { eventuallyInCloud } from '../../rig/eventually';
import { readRedisParts, valkeyCli } from '../../rig/redis';
import { INTERNET } from '../../rig/stage';
import { readNodePage } from '../../rig/visitRouter';
import { context } from '../../rig/window';
import { addWriterDatabase, watchCommits, WRITER_CLIENT } from '../../rig/writers';
import { readNames, shell, shellOnAll } from '../shell';
import { SETTLE_MS, type Ocean } from './ocean';
import { holderId } from './reservedIp';
import { FOLDER_ON_NODE, SITE } from './site';

export interface Observer {
  readonly promise: string;
  /** Is called before a step. Gives the check that follows the step. */
  begin(): Promise<(t: TestContext) => Promise<void>>;
}

async function assertWhole(ocean: Ocean): Promise<void> {
  const { nodes, state, summary, database, redis, domain = '' } = await ocean.look();
  const names = nodes.map(({ name }) => name).sort();
  assert.equal(state, 'healthy', summary);
  assert.deepEqual(database?.copies.toSorted(), names);
  assert.equal(database.mayFail, 1);
  assert.deepEqual(redis?.[0]?.copies.toSorted(), names);
  assert.deepEqual(redis[0].members.toSorted(), names);
  const members = names.map((name) => `${name} Ready Active Reachable`).join('\n');
  const format = '--format={{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}';
  for (const { name, publicAddress = '' } of nodes) {
    assert.equal((await ocean.onNode(name, 'docker', 'node', 'ls', format)).replace('Leader', 'Reachable'), members);
    assert.equal(await readRedisParts(ocean, name), 'proxy relay server');
    await readNodePage(publicAddress, `${SITE}.${domain}`);
  }
}

export const waitUntilWhole = (ocean: Ocean): Promise<void> => eventuallyInCloud(() => assertWhole(ocean), SETTLE_MS);

export const observeHealth = (ocean: Ocean): Observer => ({
  promise: 'afterwards every node votes, serves the app, and has a copy of the database and of Redis',
  begin: async () => () => waitUntilWhole(ocean),
});

/** Arguments: the client and its unit. As a service, it returns after a reboot and needs no login. */
const INSTALL_WRITER = `[ ! -e /srv/writer.py ] || exit 0
printf %s "$1" > /srv/writer.py; printf %s "$2" > /etc/systemd/system/writer.service; systemctl enable --now writer`;

const writerUnit = (port: number): string => `[Service]
ExecStart=/bin/bash -c 'exec python3 /srv/writer.py <> /dev/tcp/${INTERNET}/${port} >&0'
Restart=always
RestartSec=3
[Install]
WantedBy=multi-user.target
`;

export async function observeRows(ocean: Ocean, story: TestContext): Promise<Observer> {
  await addWriterDatabase(ocean);
  const writers = watchCommits(ocean);
  const server = createServer((socket) => writers.readFrom(socket.unref()));
  await once(server.listen(0, INTERNET), 'listening');
  story.after(() => void server.close());
  return {
    promise: 'no acknowledged row is lost',
    async begin() {
      await shellOnAll(ocean, INSTALL_WRITER, WRITER_CLIENT, writerUnit((server.address() as AddressInfo).port));
      await writers.waitForCommit();
      const since = Date.now();
      return async (t) => {
        await writers.check();
        t.diagnostic(`${writers.commits.length} rows so far. The longest pause was ${writers.pauseSince(since)} s.`);
      };
    },
  };
}

export const observeRedis = (ocean: Ocean): Observer => ({
  promise: 'Redis keeps its data',
  async begin() {
    const count = Number(await valkeyCli(ocean, SITE, 'INCR count'));
    return async () => assert.equal(await valkeyCli(ocean, SITE, 'INCR count'), `${count + 1}`);
  },
});

export const observeFolder = (ocean: Ocean): Observer => ({
  promise: 'every node has the files of the shared folder',
  async begin() {
    const [first = ''] = await readNames(ocean);
    const written = await shell(ocean, first, `cd ${FOLDER_ON_NODE}; date | tee observed`);
    return () =>
      eventuallyInCloud(async () => {
        for (const read of await shellOnAll(ocean, `cat ${FOLDER_ON_NODE}/observed`)) assert.equal(read, written);
      }, 60_000);
  },
});

export const observeVisitors = (ocean: Ocean, story: TestContext): Observer => ({
  promise: 'no request to the reserved IP fails',
  async begin() {
    const { domain = '' } = await ocean.look();
    const failures: string[] = [];
    const end = new AbortController();
    async function keepVisiting(): Promise<void> {
      while (!end.signal.aborted && !story.signal.aborted) {
        const holder = ocean.rig.machines.get(holderId(ocean))?.spec;
        const note = (error: unknown) => failures.push(`${new Date().toISOString()} ${holder?.name}: ${String(error)}`);
        if (holder === undefined) note('No droplet has the address.');
        else await readNodePage(holder.addressing.public.v4.address, `${SITE}.${domain}`).catch(note);
        await sleep(200);
      }
    }
    const visiting = keepVisiting();
    return async () => {
      end.abort();
      await visiting;
      assert.deepEqual(failures, []);
    };
  },
});

/** The disks are small, Debian 13 will grow old, and one step revokes the token of the reserved IP. */
const JUSTIFIED_ALARMS = ['disk', 'oldSystem', 'reservedIp'];

export async function observeAlerts(ocean: Ocean, story: TestContext): Promise<Observer> {
  const { origin, requests } = await startReceiver(story, INTERNET);
  await ocean.operator.alerts.setUp(ocean.id, { url: origin, format: 'json' }, context);
  assert.notEqual(requests.length, 0, 'The test message has not arrived.');
  return {
    promise: 'no alarm is raised',
    async begin() {
      const countBefore = requests.length;
      return async () => {
        const messages = requests.slice(countBefore).map(({ body }) => JSON.parse(body) as Message);
        const alarms = messages.filter(({ status, kind }) => status === 'problem' && !JUSTIFIED_ALARMS.includes(kind));
        assert.deepEqual(alarms, []);
      };
    },
  };
}
