import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Message } from '../../../src/agent/cluster/alertsRecord';
import { startReceiver } from '../../webhookReceiver';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { INTERNET } from '../rig/stage';
import { context, type OpenCluster } from '../rig/window';
import type { Observer, Outage } from './observer';

const SECRET = 's3cret';
/** An alert is due after about 90 seconds, or two minutes if the leader is lost. */
const ALERT_MS = 240_000;

const topicOf = ({ kind, subject }: Message): string => `${kind} ${subject}`;

/** The alarms that an outage justifies. The side without a quorum reports that, and the majority reports each lost node. */
function topicsOf({ kind, lost, others, hasQuorum }: Outage): { nodes: string[]; quorum: string[] } {
  const minority = hasQuorum ? (kind === 'split' ? lost : []) : others;
  return { nodes: lost.map(({ name }) => `node ${name}`), quorum: minority.map(({ name }) => `quorum ${name}`) };
}

export async function observeAlerts(cluster: OpenCluster, story: TestContext): Promise<Observer> {
  const { operator, id } = cluster;
  const webhook = await startReceiver(story, INTERNET);
  const heartbeat = await startReceiver(story, INTERNET);
  const urls = { url: `${webhook.origin}/${SECRET}`, heartbeatUrl: `${heartbeat.origin}/${SECRET}` };
  const wrong = await startReceiver(story, INTERNET, (reply) => reply.writeHead(404).end());
  await assert.rejects(operator.alerts.setUp(id, { url: wrong.origin, format: 'json' }, context), /status 404/);
  assert.equal((await cluster.look()).alerts, undefined);
  await operator.alerts.setUp(id, { ...urls, format: 'json' }, context);

  const messages = (): Message[] => webhook.requests.map(({ body }) => JSON.parse(body) as Message);
  const statusesOf = (topic: string): string[] =>
    messages().flatMap((message) => (topicOf(message) === topic ? message.status : []));
  const isOpen = (topic: string): boolean => statusesOf(topic).at(-1) === 'problem';
  /** The end of a problem that has returned is reported only after half an hour. */
  const hasReturned = (topic: string): boolean => statusesOf(topic).includes('resolved');
  const until = (check: () => void) => eventually(() => Promise.resolve(check()), ALERT_MS);
  let countBefore = 0;
  const newMessages = (): Message[] => messages().slice(countBefore);

  return {
    promise: 'each problem is reported to the webhook once, and so is its end',

    before: () => void (countBefore = messages().length),

    async during(outage) {
      const { nodes, quorum } = topicsOf(outage);
      if (outage.hasQuorum)
        await until(() => assert.deepEqual(nodes.filter(isOpen), nodes, 'A lost node is not reported.'));
      if (quorum.length > 0) await until(() => assert.ok(quorum.some(isOpen), 'The lost quorum is not reported.'));
      for (const { kind, status, mayFail } of newMessages())
        if (kind === 'node' || kind === 'quorum') assert.deepEqual([status, mayFail], ['problem', 0]);
    },

    async after(outage, t) {
      const justified = Object.values(topicsOf(outage)).flat();
      const stillOpen = () => justified.filter((topic) => isOpen(topic) && !hasReturned(topic));
      try {
        await until(() => assert.deepEqual(stillOpen(), [], 'The end of a problem is not reported.'));
        // With an empty outbox, no duplicate can follow.
        await eventually(async () =>
          assert.deepEqual((await cluster.look()).alerts, { format: 'json', hasHeartbeat: true, waiting: 0 }),
        );
      } finally {
        for (const { time, text } of newMessages()) t.diagnostic(`${time} ${text}`);
      }
      // An outage may interrupt the job, and leave the database without a primary for long. The nodes share this computer's disk,
      // which may really be nearly full, and Debian 13 will grow old.
      const possible = ['job', 'database', 'requests', 'disk', 'restoreRoom', 'oldSystem'];
      // After a power cut, everything starts at once on the same two cores.
      if (outage.kind === 'powerCut') possible.push('app', 'redis', 'folder');
      const rest = newMessages().filter(({ kind }) => !possible.includes(kind));
      const falseAlarms = rest.filter((message) => !justified.includes(topicOf(message)));
      assert.deepEqual(falseAlarms, []);
      const events = rest.map((message) => `${message.status} ${topicOf(message)}`);
      assert.deepEqual(events, [...new Set(events)], 'A message has arrived twice.');
      assert.ok(rest.filter(({ kind, status }) => kind === 'quorum' && status === 'problem').length <= 1);
    },

    async atEnd() {
      assert.equal(messages()[0]?.status, 'test');
      assert.ok(heartbeat.requests.length >= 2, 'The heartbeat has stopped.');
      for (const { name } of await nodesOf(id)) {
        const journal = await cluster.onNode(name, 'sudo', 'journalctl', '--unit=deis-agent', '--lines=2000');
        assert.ok(!journal.includes(SECRET), `The log of ${name} has the address of the webhook.`);
      }
    },
  };
}
