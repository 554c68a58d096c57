/** A cluster with a reserved IP moves it by itself. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { DigitalOcean } from '../rig/digitalOcean';
import { eventually, eventuallyInCloud, whenFree } from '../rig/eventually';
import { context, storageOf, type OpenCluster } from '../rig/window';

const tokenOf = (digit: number): string => `dop_v1_${`${digit}`.repeat(64)}`;
const NARROW = tokenOf(1);
const WIDE = tokenOf(2);
const READER = tokenOf(3);
const UNKNOWN = tokenOf(4);

export function setTokens(rig: DigitalOcean, { isRevoked = false } = {}): void {
  const tokens = [
    { token: rig.token, scopes: ['*'] },
    { token: WIDE, scopes: ['reserved_ip:update', 'ssh_key:read'] },
    { token: READER, scopes: ['reserved_ip:read'] },
    ...(isRevoked ? [] : [{ token: NARROW, scopes: ['reserved_ip:read', 'reserved_ip:update'] }]),
  ];
  rig.cloud.accounts.put({ name: 'Rig', tokens });
}

export const addressOf = (rig: DigitalOcean): string => rig.cloud.reservedIps.all[0]?.address ?? '';
export const holderId = (rig: DigitalOcean): number => rig.cloud.reservedIps.all[0]?.dropletId ?? 0;

export async function giveToken(rig: DigitalOcean, { operator, id }: OpenCluster): Promise<void> {
  setTokens(rig);
  const { reservedIp } = await whenFree(() => operator.reservedIpToken.give(id, NARROW, context));
  assert.deepEqual([reservedIp?.movesByItself, reservedIp?.tokenProblem], [true, undefined]);
}

export async function takesOnlyNarrowToken(rig: DigitalOcean, cluster: OpenCluster, user: string): Promise<void> {
  const give = (token: string) => cluster.operator.reservedIpToken.give(cluster.id, token, context);
  setTokens(rig);
  await assert.rejects(give(rig.token), /your main token/);
  await assert.rejects(give(WIDE), /can read SSH keys/);
  await assert.rejects(give(READER), /can't move reserved IPs/);
  await assert.rejects(give(UNKNOWN), /rejects the token/);
  assert.equal((await cluster.look()).reservedIp?.movesByItself, false);

  await giveToken(rig, cluster);

  const log = readFileSync(path.join(storageOf(user), 'engine.log'), 'utf8');
  assert.ok(!`${log}${JSON.stringify(await cluster.look())}`.includes(NARROW));
}

/** Counts the moves from now on. */
function watchMoves(rig: DigitalOcean): number[] {
  const holders: number[] = [];
  rig.cloud.reservedIps.onChange = ({ dropletId = 0 }) => void holders.push(dropletId);
  return holders;
}

/** Leaves 400 MB: enough for processes, too little for a deploy. */
const FILL = `fallocate -l $(($(df --output=avail /var/lib/docker | tail -n 1) - 400000))K /var/lib/docker/filler`;

export async function leavesFullNode(rig: DigitalOcean, cluster: OpenCluster): Promise<void> {
  const { name, instanceId } =
    (await cluster.look()).nodes.find((node) => node.instanceId === holderId(rig)) ?? assert.fail();
  await cluster.onNode(name, 'sudo', 'sh', '-c', FILL);
  try {
    await eventually(() => Promise.resolve(assert.notEqual(holderId(rig), instanceId)), 60_000);
  } finally {
    await cluster.onNode(name, 'sudo', 'rm', '/var/lib/docker/filler');
  }
}

/** No editor may run. Gives the seconds until the address was at another droplet. */
export async function movesAfterDeath(rig: DigitalOcean): Promise<number> {
  const dead = holderId(rig);
  const moves = watchMoves(rig);
  const start = performance.now();
  rig.cloud.lifecycle.crash(dead);
  await eventually(() => Promise.resolve(assert.notEqual(holderId(rig), dead)), 45_000);
  assert.equal(moves.length, 1);
  return (performance.now() - start) / 1000;
}

/** The leader is on the side of the address, and goes on answering as leader. `withoutEditor` runs work while no window is open. */
export async function movesOnceInSplit(
  rig: DigitalOcean,
  cluster: OpenCluster,
  withoutEditor: (work: () => Promise<void>) => Promise<OpenCluster>,
): Promise<void> {
  const { nodes } = await cluster.look();
  const rank = (node: (typeof nodes)[number]): number =>
    node.instanceId === holderId(rig) ? 0 : node.vote === 'leader' ? 1 : 2;
  const sorted = nodes.toSorted((a, b) => rank(a) - rank(b));
  const two = sorted.slice(0, 2);
  const three = sorted.slice(2);
  const others = three.map(({ privateAddress }) => privateAddress).join();
  const wall = (open: OpenCluster, verb: string) =>
    Promise.all(
      two.map(({ name }) =>
        open.onNode(
          name,
          'sudo',
          'sh',
          '-c',
          `iptables ${verb} INPUT -s $0 -j DROP; iptables ${verb} OUTPUT -d $0 -j DROP`,
          others,
        ),
      ),
    );
  const moves = watchMoves(rig);

  await wall(cluster, '-I');
  const reopened = await withoutEditor(() =>
    eventually(() => Promise.resolve(assert.notEqual(moves.length, 0)), 60_000),
  );
  await wall(reopened, '-D');
  // A node counts as up before its Docker has found the leader again.
  for (const { name } of nodes)
    await eventually(async () => {
      const listed = await reopened.onNode(name, 'docker', 'node', 'ls', '--format={{.ManagerStatus}}');
      assert.deepEqual(listed.split('\n').sort(), ['Leader', ...Array<string>(4).fill('Reachable')]);
    });
  await eventuallyInCloud(async () => assert.equal((await reopened.look()).quorum?.up, 5));

  assert.equal(moves.length, 1);
  assert.ok(three.some(({ instanceId }) => instanceId === holderId(rig)));
}
