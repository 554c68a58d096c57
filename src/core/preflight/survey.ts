import { once, setMaxListeners } from 'node:events';
import type { DomainRecord } from '../model/machines/dns';
import { ClusterError, timedOut } from '../model/errors';
import type { Account, Image, Region, Size } from '../model/machines/cloud';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { OperationContext } from '../model/cluster/requests';
import type { Finding, Provider } from '../ports/provider';
import { partOf } from '../ports/cloud';
import type { Findings, Planning } from '../ports/platformTraits';

/** The answer to one question, or why there is none. */
export type Answer<T> = { readonly value: T } | { readonly failure: ClusterError };

/** The answers that the preflight evaluates. */
export interface Survey extends Findings {
  readonly account: Answer<Account>;
  readonly machineCount: Answer<number>;
  /** Names of all machines in the account. */
  readonly machineNames: Answer<readonly string[]>;
  readonly regions: Answer<readonly Region[]>;
  readonly sizes: Answer<readonly Size[]>;
  readonly image: Answer<Image | undefined>;
  /** The vendor's images that nodes can run and that are still available. */
  readonly availableBases: Answer<readonly string[]>;
  /** The value is always undefined: only a failure matters. */
  readonly discovery: Answer<unknown>;
  /** The DNS records of the domain in `dnsZone`. Undefined: the account has no such domain. Not asked without `dnsZone`. */
  readonly dnsRecords?: Answer<readonly DomainRecord[] | undefined>;
  /** Only asked for a cluster that wants one. */
  readonly reservedIps?: Answer<{ readonly count: number; readonly limit: number | undefined }>;
}

/**
 * The time limit for all questions, in real time. A preflight, which also opens the provider, stays below ten seconds.
 */
export const SURVEY_MS = 7_000;

/** Asks everything in parallel. What has not answered within the time limit is unknown. */
export async function takeSurvey(
  provider: Provider,
  planning: Planning,
  spec: ClusterSpec,
  context: OperationContext,
  limitMs = SURVEY_MS,
): Promise<Survey> {
  context.report('Checking the account, the images and the downloads');
  const timeUp = new AbortController();
  const done = new AbortController();
  const { clock } = provider;
  void (clock.waitForAnswer?.(limitMs, done.signal) ?? clock.sleep(limitMs, done.signal).catch(() => undefined)).then(
    () => {
      if (!done.signal.aborted) timeUp.abort(timedOut('no answer in time'));
    },
  );
  const signal = AbortSignal.any([context.signal, timeUp.signal]);
  setMaxListeners(0, signal);
  try {
    const survey = await askAll(provider, planning, spec, signal);
    context.signal.throwIfAborted();
    return survey;
  } finally {
    done.abort();
  }
}

async function askAll(
  provider: Provider,
  { images: bases, downloads }: Planning,
  spec: ClusterSpec,
  signal: AbortSignal,
): Promise<Survey> {
  const { cloud, discovery, outside } = provider;
  const accounts = partOf(provider, 'account');
  const catalogue = partOf(provider, 'catalogue');
  const { dnsZone } = spec;
  return await allOf({
    account: answer(signal, () => accounts.getAccount(signal)),
    machineCount: answer(signal, () => accounts.countMachines(signal)),
    machineNames: answer(signal, () => accounts.listMachineNames(signal)),
    regions: answer(signal, () => catalogue.listRegions(signal)),
    sizes: answer(signal, () => catalogue.listSizes(signal)),
    image: answer(signal, () => catalogue.getImage(spec.image, signal)),
    availableBases: answer(signal, () => findOffered(provider, bases, signal)),
    discovery: answer(signal, () => (spec.bootstrap === 'discovery' ? discovery.check?.(signal) : undefined)),
    dnsRecords: answer(signal, () => (dnsZone === undefined ? undefined : cloud.listDomainRecords?.(dnsZone, signal))),
    ...(spec.reservedIp === true && { reservedIps: answer(signal, () => countReservedIps(provider, signal)) }),
    images: findEach(signal, downloads?.images(spec) ?? [], ({ name }) => outside.findImage(name, signal)),
    files: findEach(signal, downloads?.files(spec) ?? [], ({ url }) => outside.findFile(url, signal)),
  });
}

async function countReservedIps(provider: Provider, signal: AbortSignal) {
  const cloud = partOf(provider, 'reservedIps');
  const [ips, limit] = await Promise.all([cloud.listReservedIps(signal), cloud.getReservedIpLimit(signal)]);
  return { count: ips.length, limit };
}

/** Those of the images that the provider has. */
export async function findOffered(
  provider: Pick<Provider, 'cloud'>,
  slugs: readonly string[],
  signal?: AbortSignal,
): Promise<string[]> {
  const found = await Promise.all(slugs.map((slug) => partOf(provider, 'catalogue').getImage(slug, signal)));
  return slugs.filter((_, i) => found[i] !== undefined);
}

/** `Promise.all` for an object. */
async function allOf<T extends Record<string, Promise<unknown>>>(asked: T): Promise<{ [K in keyof T]: Awaited<T[K]> }> {
  const entries = await Promise.all(Object.entries(asked).map(async ([key, value]) => [key, await value]));
  return Object.fromEntries(entries) as { [K in keyof T]: Awaited<T[K]> };
}

/** Ends with the signal, even if the question ignores it. */
async function answer<T>(signal: AbortSignal, question: () => Promise<T> | T): Promise<Answer<T>> {
  try {
    signal.throwIfAborted();
    const aborted = once(signal, 'abort').then(() => Promise.reject(signal.reason as Error));
    return { value: await Promise.race([aborted, (async () => await question())()]) };
  } catch (error) {
    const failure: unknown = signal.aborted ? signal.reason : error;
    if (ClusterError.is(failure)) return { failure };
    throw failure;
  }
}

async function findEach<T extends { readonly name: string }>(
  signal: AbortSignal,
  wanted: readonly T[],
  find: (item: T) => Promise<Finding>,
): Promise<ReadonlyMap<string, Finding>> {
  const findings = wanted.map(async (item): Promise<readonly [string, Finding]> => {
    const found = await answer(signal, () => find(item));
    return [item.name, 'value' in found ? found.value : { state: 'unknown', reason: found.failure.message }];
  });
  return new Map(await Promise.all(findings));
}
