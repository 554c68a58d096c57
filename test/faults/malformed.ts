/**
 * Replies that are not what they should be: recorded replies of DigitalOcean's API, fleet, etcd and `/proc`, changed at random. Each
 * call has to end soon, with a value or with a ClusterError.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { createCloudApi } from '../../src/providers/digitalocean/cloudApi';
import { createEtcdApi } from '../../src/platforms/deis/clients/etcdClient';
import { createFleetApi } from '../../src/platforms/deis/clients/fleetClient';
import { ClusterError } from '../../src/core/model/errors';
import type { CloudApi } from '../../src/core/ports/cloud';
import type { NodeConnection } from '../../src/core/ports/nodeConnection';
import { readVitals } from '../../src/core/watch/probeNode';
import { fakeClock } from '../unit/adapters/fakeClock';
import { startLab } from '../unit/adapters/labServer';
import { createNode, reply } from '../unit/adapters/nodeStub';

const TOO_LONG_MS = 120_000;
const trace = (name: string): string => readFileSync(path.resolve('practice/traces', name), 'utf8');

type Random = () => number;
type Ask = (text: string) => Promise<unknown>;

export interface Malformed {
  readonly source: 'API' | 'fleet' | 'etcd' | '/proc';
  readonly what: string;
  readonly sample: string;
  readonly ask: Ask;
}

const INSERTS = [
  '',
  '\0',
  '\ufeff',
  '"',
  '{',
  '[',
  '}',
  'null',
  '-1',
  '1e999',
  '9007199254740993',
  'true',
  '""',
  '[]',
  '{}',
  '"__proto__":{"a":1},',
  '\ud800',
  '<html>',
  '\r\n',
  '\t',
  '\u001b[2J',
  'a'.repeat(10_000),
  '['.repeat(5_000),
];

const pick = <T>(random: Random, all: readonly T[]): T => all[Math.floor(random() * all.length)] as T; // Never empty.

/** Cuts, repeats, replaces and inserts; JSON also gets values of other types. */
export function malform(sample: string, random: Random): string {
  let text = sample;
  for (let changes = 1 + Math.floor(random() * 3); changes > 0; changes--) {
    const from = Math.floor(random() * text.length);
    const to = Math.min(text.length, from + Math.floor(random() * 60));
    switch (Math.floor(random() * 5)) {
      case 0:
        text = text.slice(0, from);
        break;
      case 1:
        text = text.slice(0, from) + pick(random, INSERTS) + text.slice(to);
        break;
      case 2:
        text = text.slice(0, to) + text.slice(from);
        break;
      case 3:
        text = replaceValue(text, random);
        break;
      default:
        text = text.slice(0, from) + text.slice(to);
    }
  }
  return text;
}

/** One value of the JSON becomes one of another type. */
function replaceValue(text: string, random: Random): string {
  const values = [...text.matchAll(/:\s?("[^"]*"|[-\d.]+|true|false|null|\[\]|\{\})/g)];
  const found = values.length === 0 ? undefined : pick(random, values);
  return found === undefined
    ? text
    : text.slice(0, found.index) + ':' + pick(random, INSERTS) + text.slice(found.index + found[0].length);
}

const API_CALLS: Readonly<Record<string, (cloud: CloudApi) => Promise<unknown>>> = {
  '/v2/account': (cloud) => cloud.getAccount(),
  '/v2/regions': (cloud) => cloud.listRegions(),
  '/v2/sizes': (cloud) => cloud.listSizes(),
  '/v2/account/keys': (cloud) => cloud.listSshKeys(),
  '/v2/droplets': (cloud) => cloud.listMachinesByTag('deis-cluster:a'),
  '/v2/firewalls': (cloud) => cloud.listFirewalls(),
  '/v2/tags': (cloud) => cloud.listTags(),
};

/** What the official clients were answered, by path. */
function recordedApi(): Map<string, string> {
  const found = new Map<string, string>();
  for (const line of trace('digitalocean/clients.jsonl')
    .split('\n')
    .filter((text) => text !== '')) {
    const exchange = JSON.parse(line) as { method?: string; url?: string; status?: number; reply?: string };
    const where = exchange.url?.split('?')[0] ?? '';
    if (
      exchange.method === 'GET' &&
      exchange.status === 200 &&
      (exchange.reply?.length ?? 0) > (found.get(where)?.length ?? 0)
    ) {
      found.set(where, exchange.reply ?? '');
    }
  }
  return found;
}

/** A node that answers everything with this text. */
function nodeSaying(text: string): NodeConnection {
  const { node } = createNode(() => reply(200, text));
  return { ...node, exec: () => Promise.resolve({ exitCode: 0, signal: null, stdout: text, stderr: '' }) };
}

export async function openSources(): Promise<{ sources: Malformed[]; close(): Promise<void> }> {
  let answer = '';
  const lab = await startLab((_request, response) => {
    response.writeHead(200, { 'content-type': 'application/json' }).end(answer);
  });
  const cloud = createCloudApi({
    clock: fakeClock(),
    callMs: 5_000,
    endpoint: () => Promise.resolve({ origin: lab.origin, token: 't' }),
  });
  const fleet = createFleetApi();
  const etcd = createEtcdApi();
  const recorded = recordedApi();
  const api = Object.entries(API_CALLS).map(([where, ask]): Malformed => ({
    source: 'API',
    what: `GET ${where}`,
    sample: recorded.get(where) ?? `{"${path.basename(where)}":[],"links":{},"meta":{"total":0}}`,
    ask: async (text) => {
      answer = text;
      return await ask(cloud);
    },
  }));
  const onNode = (
    source: Malformed['source'],
    what: string,
    file: string,
    ask: (node: NodeConnection) => Promise<unknown>,
  ): Malformed => ({
    source,
    what,
    sample: trace(file),
    ask: (text) => ask(nodeSaying(text)),
  });
  return {
    sources: [
      ...api,
      onNode('fleet', 'machines', 'fleet-api/machines-5up.json', (node) => fleet.listMachines(node)),
      onNode('fleet', 'units', 'fleet-api/units-mixed.json', (node) => fleet.listUnits(node)),
      onNode('fleet', 'state', 'fleet-api/state-mixed.json', (node) => fleet.listInstances(node)),
      onNode('fleet', 'one unit', 'fleet-api/unit-one.json', (node) => fleet.getUnit(node, 'a.service')),
      onNode('etcd', 'health', 'etcd/health-5up.json', (node) => etcd.isHealthy(node)),
      onNode('etcd', 'members', 'etcd/members-5up.json', (node) => etcd.listMembers(node)),
      onNode('etcd', 'self', 'etcd/stats-self-leader.json', (node) => etcd.getSelf(node)),
      onNode('etcd', 'key', 'etcd/keys-get.json', (node) => etcd.getKey(node, '/a')),
      onNode('/proc', 'memory', 'system/meminfo.txt', (node) => readVitals(node, new AbortController().signal)),
      onNode('/proc', 'disk', 'system/df-P.txt', (node) => readVitals(node, new AbortController().signal)),
    ],
    close: () => lab.close(),
  };
}

/** Rejects when the call hangs or ends with something that nobody foresaw. */
export async function askMalformed({ what, sample, ask }: Malformed, random: Random): Promise<void> {
  const text = malform(sample, random);
  const describe = (): string => `${what} answered ${JSON.stringify(text.slice(0, 300))}`;
  let timer: NodeJS.Timeout | undefined;
  const hang = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`no end after ${TOO_LONG_MS / 1000} s: ${describe()}`)), TOO_LONG_MS);
  });
  try {
    await Promise.race([ask(text), hang]);
  } catch (error) {
    if (!ClusterError.is(error)) throw new Error(`${String(error)}: ${describe()}`, { cause: error });
  } finally {
    clearTimeout(timer);
  }
}
