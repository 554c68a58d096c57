import { mkdir, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import * as v from 'valibot';
import { hasCode } from '../model/errors';
import { writeFileAtomically } from '../plan/atomicFile';
import type { Log } from '../ports/log';
import type { Observation } from './observation';

/** Stores the last known state of each cluster, so that a new window can show it at once. The files can be deleted safely. */
export interface Cache {
  load(clusterId: string): Promise<Observation | undefined>;
  save(clusterId: string, seen: Observation): Promise<void>;
  remove(clusterId: string): Promise<void>;
}

const VERSION = 1;
const number = v.number();
const text = v.string();

const droplet = v.object({
  id: number,
  name: text,
  status: v.picklist(['new', 'active', 'off', 'archive', 'gone']),
  hasTag: v.boolean(),
  tags: v.exactOptional(v.array(text)),
  createdOn: number,
  listedOn: number,
  activeOn: v.exactOptional(number),
  priceHourly: number,
  priceMonthly: number,
  pastPrices: v.exactOptional(
    v.array(v.object({ hourly: number, monthly: number, until: number, isGuess: v.exactOptional(v.literal(true)) })),
  ),
  goneOn: v.exactOptional(number),
  publicAddress: v.exactOptional(text),
  privateAddress: v.exactOptional(text),
});

const node = v.object({
  isAnswering: v.boolean(),
  seenAt: v.exactOptional(number),
  seenOn: v.exactOptional(number),
  failure: v.exactOptional(text),
  hasOtherHostKey: v.exactOptional(v.boolean()),
  machineId: v.exactOptional(text),
  etcd: v.exactOptional(
    v.object({
      isUp: v.boolean(),
      memberId: v.exactOptional(text),
      leaderId: v.exactOptional(text),
      unhealthyLooks: number,
    }),
  ),
  vitals: v.exactOptional(
    v.object({
      memoryTotalMb: number,
      memoryAvailableMb: number,
      swapTotalMb: number,
      swapUsedMb: number,
      diskTotalMb: number,
      diskFreeMb: number,
      load: v.exactOptional(number),
    }),
  ),
  vitalsAt: v.exactOptional(number),
});

const crash = v.object({
  sinceAt: number,
  firstOn: number,
  lastOn: number,
  trialMs: v.exactOptional(number),
});

const fleet = v.object({
  machines: v.array(v.object({ id: text, primaryIp: text, metadata: v.record(text, text) })),
  units: v.array(
    v.object({
      name: text,
      desiredState: v.picklist(['inactive', 'loaded', 'launched']),
      isGlobal: v.boolean(),
      requires: v.record(text, v.array(text)),
      hasConflicts: v.boolean(),
    }),
  ),
  instances: v.array(v.object({ name: text, machineId: text, load: text, active: text, sub: text, hash: text })),
  crashes: v.exactOptional(v.record(text, crash)),
  routerCount: v.exactOptional(number),
  seenAt: number,
  missedLooks: number,
});

const service = v.object({ program: text, ports: v.array(number), isPlatform: v.boolean() });
const exposure = v.object({
  bare: v.array(text),
  opened: v.array(v.object({ firewall: text, services: v.array(service) })),
  sshFrom: v.exactOptional(v.array(text)),
  publicPorts: v.exactOptional(v.array(number)),
});

const file = v.object({
  version: v.literal(VERSION),
  seen: v.object({
    droplets: v.array(droplet),
    cloudSeenAt: v.exactOptional(number),
    cloudProblem: v.exactOptional(text),
    exposure: v.exactOptional(exposure),
    areNodesSeparated: v.exactOptional(v.boolean()),
    nodes: v.record(text, node),
    members: v.array(v.object({ id: text, name: text, peerUrls: v.array(text), clientUrls: v.array(text) })),
    fleet: v.exactOptional(fleet),
    isRemembered: v.boolean(),
  }),
});

const isMissing = (error: unknown): boolean => hasCode(error, 'ENOENT');

export function createCache(folder: string, log: Log): Cache {
  // Ids that are not safe as a file name get no file.
  const pathOf = (id: string): string | undefined =>
    /^[A-Za-z0-9_-]{1,100}$/.test(id) ? path.join(folder, `${id}.seen.json`) : undefined;
  // One operation at a time, so that a write does not follow the removal.
  let queue = Promise.resolve();
  const enqueue = (what: string, run: () => Promise<void>): Promise<void> => {
    queue = queue.then(run).catch((error: unknown) => {
      log.debug(`The cached state could not be ${what}: ${String(error)}`);
    });
    return queue;
  };
  return {
    async load(clusterId) {
      const target = pathOf(clusterId);
      if (target === undefined) {
        return undefined;
      }
      try {
        const { seen } = v.parse(file, JSON.parse(await readFile(target, 'utf8')));
        return { ...seen, isRemembered: true };
      } catch (error) {
        if (!isMissing(error)) {
          log.debug(`Can't read the cached state of ${clusterId}: ${String(error)}`);
        }
        return undefined;
      }
    },
    async save(clusterId, seen) {
      const target = pathOf(clusterId);
      if (target !== undefined) {
        await enqueue('written', async () => {
          await mkdir(folder, { recursive: true });
          await writeFileAtomically(target, JSON.stringify({ version: VERSION, seen }), { isDurable: false });
        });
      }
    },
    async remove(clusterId) {
      const target = pathOf(clusterId);
      if (target !== undefined) {
        await enqueue('removed', () => rm(target, { force: true }));
      }
    },
  };
}
