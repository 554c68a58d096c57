import assert from 'node:assert/strict';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { alertCommands } from '../../src/ui/alerts/commands';
import type { Services } from '../../src/ui/calls/services';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { readCall, Target } from '../../src/ui/target';
import { alertsRow } from '../../src/ui/alerts/alertsRow';
import { DEIS } from '../software';
import { answerBoxes } from './window';

const cluster = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'digitalocean',
  state: 'healthy',
  units: [],
  steps: [],
  nodes: [],
  software: { ...DEIS, hasAlerts: true },
} as unknown as ClusterSnapshot;

describe('The commands and the row for alerts', () => {
  const done: unknown[] = [];
  const core = {
    ask: async (_id: string, _ability: string, name: string) => done.push(name),
    alerts: {
      setUp: async (_id: string, settings: object) => done.push(settings),
    },
    snapshots: () => [cluster],
    onDidChange: () => ({ dispose: () => undefined }),
  };
  const operator = new LazyOperator(
    async () => core as unknown as Operator,
    async () => true,
  );
  const run = async (name: string, args?: object) =>
    alertCommands[`deis.alerts.${name}`]?.(
      { operator } as Services,
      readCall(args ? { cluster: cluster.id, ...args } : new Target(cluster.id)),
    );

  it('Set Up Alerts recognizes the service, and Escape at the heartbeat cancels it', async () => {
    const url = 'https://ntfy.sh/topic';
    const boxes = answerBoxes(url, undefined, ` ${url} `, '');
    await run('setUp')
      .then(() => run('setUp'))
      .finally(() => boxes.restore());
    assert.deepEqual(done.splice(0), [{ url, format: 'ntfy' }]);
  });

  it('a program gets JSON by default, no address in an error, and must confirm turning alerts off', async () => {
    const settings = { url: 'https://example.com/a', heartbeatUrl: 'https://example.com/b' };
    await assert.rejects(run('setUp', { url: [settings.url] }), { message: '"url" must be a non-empty string.' });
    await assert.rejects(run('turnOff', {}), /"confirmed": true/);
    await run('setUp', settings);
    await run('turnOff', { confirmed: true });
    assert.deepEqual(done.splice(0), [{ ...settings, format: 'json' }, 'turnOffAlerts']);
  });

  it('the row says whether alerts are off, work or fail', () => {
    const says = (changes: Partial<ClusterSnapshot>) => alertsRow({ ...cluster, ...changes })?.facts.description;
    const alerts = { format: 'slack', hasHeartbeat: true, waiting: 2 } as const;
    assert.deepEqual([says({}), says({ provider: 'local' }), says({ software: DEIS })], ['off', undefined, undefined]);
    assert.equal(says({ alerts }), 'Slack · heartbeat');
    assert.equal(says({ alerts: { ...alerts, problem: 'Down.' } }), 'delivery fails · 2 waiting');
    assert.equal(says({ alerts: { ...alerts, heartbeatProblem: 'Down.' } }), 'heartbeat fails');
    assert.equal(says({ alerts, state: 'noQuorum' }), 'state unknown');
  });
});
