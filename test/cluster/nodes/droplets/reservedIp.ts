/** The reserved IP, and the token with which the cluster moves it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { eventually, whenFree } from '../../rig/eventually';
import { readNodePage } from '../../rig/visitRouter';
import { context, storageOf } from '../../rig/window';
import { findLeader, OWNER, type Ocean } from './ocean';
import { SITE } from './site';

const tokenOf = (digit: number): string => `dop_v1_${`${digit}`.repeat(64)}`;
const NARROW = tokenOf(1);
const WIDE = tokenOf(2);
const READER = tokenOf(3);
const UNKNOWN = tokenOf(4);
const ZONE = 'example.com';

export function setTokens({ rig }: Ocean, { isRevoked = false } = {}): void {
  const tokens = [
    { token: rig.token, scopes: ['*'] },
    { token: WIDE, scopes: ['reserved_ip:update', 'ssh_key:read'] },
    { token: READER, scopes: ['reserved_ip:read'] },
    ...(isRevoked ? [] : [{ token: NARROW, scopes: ['reserved_ip:read', 'reserved_ip:update'] }]),
  ];
  rig.cloud.accounts.put({ name: 'Rig', tokens });
}

const addressOf = ({ rig }: Ocean): string => rig.cloud.reservedIps.all[0]?.address ?? '';
export const holderId = ({ rig }: Ocean): number => rig.cloud.reservedIps.all[0]?.dropletId ?? 0;

export async function giveToken(ocean: Ocean): Promise<void> {
  setTokens(ocean);
  const { reservedIp } = await whenFree(() => ocean.operator.reservedIpToken.give(ocean.id, NARROW, context));
  assert.equal(reservedIp?.tokenProblem, undefined);
  assert.equal(reservedIp?.movesByItself, true);
}

export async function assignAddress(ocean: Ocean, instanceId: number): Promise<void> {
  if (holderId(ocean) !== instanceId) await ocean.api.assignReservedIp(addressOf(ocean), instanceId);
  await eventually(async () => assert.equal(holderId(ocean), instanceId), 30_000);
}

export const waitForMove = (ocean: Ocean, from: number, timeoutMs: number): Promise<void> =>
  eventually(async () => assert.notEqual(holderId(ocean), from, 'The reserved IP has not moved.'), timeoutMs);

export const readDnsAddresses = async ({ api }: Ocean): Promise<string[]> =>
  ((await api.listDomainRecords(ZONE)) ?? []).flatMap(({ type, data }) => (type === 'A' ? data : [])).sort();

export async function changeToken(ocean: Ocean, t: TestContext): Promise<void> {
  const { operator, id } = ocean;
  const leader = await findLeader(ocean);

  await t.test('DNS names only the address that moves by itself', async () => {
    await ocean.api.createDomain(ZONE);
    await operator.platformConfig.change(id, { domain: `apps.${ZONE}`, dnsZone: ZONE }, context);
    assert.deepEqual(await readDnsAddresses(ocean), [addressOf(ocean)]);
    await readNodePage(leader.publicAddress ?? '', `${SITE}.apps.${ZONE}`);
  });

  await t.test('a withdrawn token is forgotten, and DNS then names all routers', async () => {
    const { reservedIp, nodes } = await operator.reservedIpToken.withdraw(id, context);
    assert.equal(reservedIp?.movesByItself, false);
    assert.doesNotMatch(await ocean.onNode(leader.name, 'docker', 'config', 'ls'), /mover/);
    assert.deepEqual(await readDnsAddresses(ocean), nodes.map(({ publicAddress }) => publicAddress).sort());
  });

  await t.test('only a token that can move reserved IPs and little else is accepted', async () => {
    const give = (token: string) => operator.reservedIpToken.give(id, token, context);
    await assert.rejects(give(ocean.rig.token), /your main token/);
    await assert.rejects(give(WIDE), /can read SSH keys/);
    await assert.rejects(give(READER), /can't move reserved IPs/);
    await assert.rejects(give(UNKNOWN), /rejects the token/);
    assert.equal((await ocean.look()).reservedIp?.movesByItself, false);
  });

  await t.test('the token is in no log and no snapshot', async () => {
    await giveToken(ocean);
    assert.ok(!readFileSync(path.join(storageOf(OWNER), 'engine.log'), 'utf8').includes(NARROW));
    assert.ok(!JSON.stringify(await ocean.look()).includes(NARROW));
  });
}
