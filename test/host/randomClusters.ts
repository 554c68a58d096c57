import fc from 'fast-check';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import { describeCluster } from '../../src/core/watch/describe';
import type { NodeSeen } from '../../src/core/watch/observation';
import { toMember } from '../../src/platforms/deis/clients/etcdMembers';
import type { FleetSeen } from '../../src/platforms/deis/watch/fleetSeen';
import { toUnitSeen } from '../../src/platforms/deis/watch/unitSeen';
import { swarmPlatform } from '../../src/platforms/swarm/platform';
import type { Report, SwarmSeen } from '../../src/platforms/swarm/watch/swarmSeen';
import { FakeWorld, machineId } from '../unit/core/watch/fakeWorld';

/** Mostly the first value, so that many clusters are healthy or nearly so. */
const mostly = <const T>(usual: T, ...others: T[]): fc.Arbitrary<T> =>
  fc.oneof({ weight: 9, arbitrary: fc.constant(usual) }, fc.constantFrom(...others));

const node = fc.record({
  status: mostly('active', 'off', 'gone', 'new'),
  isAnswering: mostly(true, false),
  isUp: mostly(true, false),
  unhealthyLooks: mostly(0, 1, 2),
  isInFleet: mostly(true, false),
  down: mostly<string[]>([], ['haproxy.service'], ['docker.service'], ['deis-agent.service']),
  load: mostly(0.5, 72),
});
type Node = typeof node extends fc.Arbitrary<infer T> ? T : never;

const VITALS = {
  memoryTotalMb: 1000,
  memoryAvailableMb: 700,
  swapTotalMb: 0,
  swapUsedMb: 0,
  diskTotalMb: 9000,
  diskFreeMb: 8000,
};
const PROCESS = { app: 'shop', release: 'v2', type: 'web', number: 1 };

function fleetOf(world: FakeWorld, nodes: readonly Node[]): FleetSeen {
  const machines = world.machines.filter((_, i) => nodes[i]?.isInFleet);
  const instances = [...world.instances, world.row('shop_v2.web.1.service', 1)];
  return {
    machines,
    units: world.units.map(toUnitSeen),
    instances: instances.filter((row) => machines.some(({ id }) => id === row.machineId)),
  };
}

function swarmOf({ machines }: FakeWorld, nodes: readonly Node[], copies: number): SwarmSeen {
  const members = machines.map(({ primaryIp }) => primaryIp);
  const database = {
    isSetUp: true,
    primary: '10.0.0.1',
    members,
    copies: members.slice(0, copies),
    mayFail: Math.max(0, copies - 3),
    connections: 50,
    nodeMb: 1000,
    sizes: {},
    isReadOnly: false,
    warnings: [],
  };
  const reports = nodes.map(({ down }, i): [number, Report] => [
    i + 1,
    {
      isOld: false,
      hasAgent: !down.includes('deis-agent.service'),
      down,
      isLongDown: false,
      missingImages: 0,
      ...(copies > 0 && { database: { address: `10.0.0.${i + 1}`, database } }),
      processes: i === 0 ? [{ id: PROCESS, state: 'up' }] : [],
    },
  ]);
  return { machines, wanted: [{ id: PROCESS, isDown: false }], reports: Object.fromEntries(reports) };
}

/** Snapshots of both platforms, which the product derives from random answers of the provider and the nodes. */
export const randomClusters = fc
  .record({
    isSwarm: fc.boolean(),
    size: fc.constantFrom(3, 5),
    nodes: fc.array(node, { minLength: 5, maxLength: 5 }),
    onAll: mostly<Partial<Node>>(
      {},
      { isAnswering: false, load: 72 },
      { isUp: false },
      { unhealthyLooks: 1 },
      { unhealthyLooks: 2 },
    ),
    copies: fc.constantFrom(0, 3, 4, 5),
    isRemembered: mostly(false, true),
    ageMs: mostly(0, 180_000),
    missedLooks: mostly(0, 2),
  })
  .map(({ isSwarm, size, nodes: drawn, onAll, ageMs, copies, ...rest }): ClusterSnapshot => {
    const world = new FakeWorld(size);
    const nodes = drawn.slice(0, size).map((each) => ({ ...each, ...onAll }));
    const at = Date.now() - ageMs;
    const seenOf = ({ isAnswering, isUp, unhealthyLooks, load }: Node, i: number): [number, NodeSeen] => [
      i + 1,
      {
        isAnswering,
        seenAt: at,
        seenOn: at,
        machineId: machineId(i + 1),
        vote: { isUp, unhealthyLooks, memberId: String(i), leaderId: '0' },
        vitals: { ...VITALS, load },
        vitalsAt: at,
        cpu: { processors: 2 },
      },
    ];
    const spec = { ...world.cluster().spec, instances: size, swapSizeMb: 0 };
    const seen = {
      ...rest,
      machines: nodes.map(({ status }, i) => ({
        id: i + 1,
        name: `deis-${i + 1}`,
        status,
        hasTag: true,
        privateAddress: `10.0.0.${i + 1}`,
        createdOn: at,
        listedOn: at,
        activeOn: 0,
        priceHourly: 0,
        priceMonthly: 0,
      })),
      nodes: Object.fromEntries(nodes.map(seenOf)),
      members: world.members.map(toMember),
      units: isSwarm ? swarmOf(world, nodes, copies) : fleetOf(world, nodes),
      unitsAt: at,
      cloudSeenAt: at,
    };
    return describeCluster(world.cluster({ spec, ...(isSwarm && { platform: swarmPlatform }) }), seen, at);
  });
