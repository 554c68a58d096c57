import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { obstacle } from '../../src/core/model/obstacles';
import type { ServerLogin } from '../../src/core/model/machines/serverLogin';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { readArguments } from '../../src/ui/arguments';
import type { Services } from '../../src/ui/calls/services';
import { addNode } from '../../src/ui/nodes/addNode';
import { destroyCluster } from '../../src/ui/setup/destroyCluster';
import { removeNode } from '../../src/ui/nodes/removeNode';
import { replaceNode } from '../../src/ui/nodes/replaceNode';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { review } from '../../src/ui/setup/review';
import { Target } from '../../src/ui/target';
import { PRACTICE_SPEC } from '../samples';
import { DEIS } from '../software';
import { partOf } from './partOf';
import { answerBoxes, choosing } from './window';

const cluster: ClusterSnapshot = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'servers',
  state: 'atRisk',
  summary: '',
  nodes: [{ name: 'deis-2', instanceId: 2, state: 'unreachable', vote: 'follower' }],
  units: [],
  missingUnits: [],
  software: DEIS,
  steps: [],
  cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
};

const loginTo = (host: string): ServerLogin => ({
  name: host,
  host,
  port: 22,
  user: 'ada',
  keyFiles: [],
  identitiesOnly: false,
  hostKeys: [],
  jumps: [],
});

describe('Another server for a cluster', () => {
  const { showQuickPick } = vscode.window;
  let done: string[];
  let plans: string[];
  let arriving: ServerLogin | undefined;
  let boxes: ReturnType<typeof answerBoxes>;

  const change = (node: string, server: ServerLogin | undefined) => {
    done.push(`${node} on ${server?.name}`);
    return Promise.resolve({ cluster, node });
  };
  const operator = partOf<Operator>({
    snapshots: () => [cluster],
    refresh: () => Promise.resolve(),
    onDidChange: () => ({ dispose: () => undefined }),
    dns: partOf<Operator['dns']>({ changedRecords: () => [], danglingRecords: () => [] }),
    backups: partOf<Operator['backups']>({ findPassphrase: async () => undefined }),
    clusters: partOf<Operator['clusters']>({
      findLosses: async () => [],
      async destroy(_, { onNotUndone }) {
        do done.push(String(await onNotUndone?.(['web2 does not answer.'])));
        while (done.at(-1) === 'retry');
      },
    }),
    servers: {
      findKept: () => Promise.resolve(['web2: Docker stays, with your container db.']),
      listHosts: () => Promise.resolve([]),
      arriving: () => arriving,
      logIn: (servers) => Promise.resolve({ logins: servers.map(({ host }) => loginTo(host)), problems: [] }),
    },
    members: partOf<Operator['members']>({
      forecast: () => Promise.resolve({ node: 'deis-4', sentence: '1 may fail.', routersLost: 0 }),
      previewServer: (_, { name }) =>
        Promise.resolve({
          obstacles: name === 'small' ? [obstacle('small has too little memory.')] : [],
          markdown: `# Plan\n\nChanges on ${name}`,
        }),
      add: (_id, _context, server) => change('deis-4', server),
      replace: (_id, node, _context, server) => change(node, server),
    }),
  });
  const services = (): Services =>
    partOf<Services>({
      operator: new LazyOperator(
        () => Promise.resolve(operator),
        () => Promise.resolve(true),
      ),
      documents: partOf<Services['documents']>({
        async showWhile(_, markdown, ask) {
          plans.push(markdown);
          return await ask();
        },
      }),
    });
  /** `index`: the item that is chosen in each list. */
  const answer = (index: number, ...answers: string[]): void => {
    boxes = answerBoxes(...answers);
    Object.assign(vscode.window, { showQuickPick: (items: unknown[]) => Promise.resolve(items[index]) });
  };
  const onCluster = { by: 'user', target: new Target(cluster.id) } as const;

  beforeEach(() => void ([done, plans, arriving] = [[], [], undefined]));
  afterEach(() => {
    boxes.restore();
    Object.assign(vscode.window, { showQuickPick });
  });

  it('Replace Node asks for a server until one passes the checks, and shows its plan', async () => {
    answer(0, 'one, two', 'small', 'Choose Another Server', 'large');

    await replaceNode(services(), { by: 'user', target: new Target(cluster.id, 'deis-2') });

    assert.deepEqual(boxes.shown[0]?.complaints, ['Enter exactly one server.']);
    assert.match(boxes.shown[1]?.text ?? '', /Can't use small: 1 problem\n.*too little memory/);
    assert.match(plans.join(), /old server is not deleted[^]*container db[^]*1 may fail[^]*Changes on large/);
    assert.deepEqual(done, ['deis-2 on large']);
  });

  it("Remove Node names the user's containers", async () => {
    answer(0);
    await removeNode(services(), { by: 'user', target: new Target(cluster.id, 'deis-2') });
    assert.match(boxes.shown[0]?.text ?? '', /container db/);
  });

  it("Destroy Cluster names the user's containers, and offers Retry and Forget Cluster", async () => {
    answer(0, 'deis', 'Retry', 'Forget Cluster');
    await destroyCluster(services(), onCluster);
    assert.match(boxes.shown[0]?.text ?? '', /container db/);
    assert.match(boxes.shown[1]?.text ?? '', /apps may still run[^]*web2 does not answer/);
    assert.deepEqual(boxes.shown[1]?.buttons, ['Retry', 'Forget Cluster']);
    assert.deepEqual(done, ['retry', 'forget']);
  });

  it('Add Node changes nothing if the plan is cancelled', async () => {
    answer(1, 'large');
    await addNode(services(), onCluster);
    assert.deepEqual([plans.length, done], [1, []]);
  });

  it('Add Node offers the server of an interrupted change', async () => {
    arriving = loginTo('earlier');
    answer(0);
    await addNode(services(), onCluster);
    assert.deepEqual(done, ['deis-4 on earlier']);
  });

  it('a program names the server, and is not asked', async () => {
    answer(0);
    const add = (more: object) =>
      addNode(services(), { by: 'apiCaller', args: readArguments({ cluster: cluster.id, confirmed: true, ...more }) });

    await assert.rejects(add({}), /"server" is missing/);
    await add({ server: { host: 'large', port: 2200 } });

    assert.deepEqual([done, boxes.shown], [['deis-4 on large'], []]);
  });
});

describe('A new cluster on servers with two private networks', () => {
  const networkChoice = { wireGuard: '10.8.0.1 on wg0', vendor: '10.0.0.1 on eth1' };
  const operator = partOf<Operator>({
    clusters: partOf<Operator['clusters']>({
      preview: ({ network }) =>
        Promise.resolve({
          obstacles: [],
          markdown: `Plan with ${network}`,
          hourly: 0,
          monthly: 0,
          isPlatformRuledOut: false,
          ...(network === undefined && { networkChoice }),
        }),
    }),
  });

  async function answer(...labels: string[]) {
    const plans: string[] = [];
    const documents = partOf<Services['documents']>({
      async showWhile(_, markdown, ask) {
        plans.push(markdown);
        return await ask();
      },
    });
    const lists = choosing(...labels);
    const asked = { ...PRACTICE_SPEC, provider: 'servers', platform: 'swarm' } as const;
    const spec = await review(operator, documents, asked).finally(lists.restore);
    return [typeof spec === 'object' ? spec.network : spec, ...plans];
  }

  it('asks which to use, and shows the plan for that one', async () => {
    assert.deepEqual(await answer('WireGuard', 'Create Cluster'), ['wireGuard', 'Plan with wireGuard']);
    assert.deepEqual(await answer('vendor', 'without HTTPS'), ['vendor', 'Plan with vendor']);
    assert.deepEqual(await answer(), [undefined]);
  });
});
