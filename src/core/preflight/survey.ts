import { COREOS_IMAGE, DEBIAN_IMAGE } from '../../platforms/deis/bases/base';
import type { DomainRecord } from '../model/dnsRecords';
import { ClusterError } from '../model/errors';
import type { Account, Image, Region, Size } from '../model/cloud';
import type { ClusterSpec } from '../model/cluster';
import type { OperationContext } from '../model/requests';
import type { Finding } from '../ports/outside';
import type { Provider } from '../ports/provider';
import { neededArchives, neededImages, neededUnitFiles } from '../../platforms/deis/setup/needs';
import { startTimeLimit, type TimeLimit } from './timeLimit';
import { partOf, type CloudApi } from '../ports/cloud';

/** The answer to one question, or why there is none. */
export type Answer<T> = { readonly value: T } | { readonly failure: ClusterError };

/** The answers that the preflight evaluates. */
export interface Survey {
  readonly account: Answer<Account>;
  readonly dropletCount: Answer<number>;
  /** Names of all droplets in the account. */
  readonly dropletNames: Answer<readonly string[]>;
  readonly regions: Answer<readonly Region[]>;
  readonly sizes: Answer<readonly Size[]>;
  readonly image: Answer<Image | undefined>;
  /** DigitalOcean's images that nodes can run and that are still available. */
  readonly availableBases: Answer<readonly string[]>;
  /** The value is always undefined: only a failure matters. */
  readonly discovery: Answer<unknown>;
  /** The DNS records of the domain in `dnsZone`. Undefined: the account has no such domain. Not asked without `dnsZone`. */
  readonly dnsRecords?: Answer<readonly DomainRecord[] | undefined>;
  /** By the image's name. */
  readonly images: ReadonlyMap<string, Finding>;
  /** By the file's name. */
  readonly files: ReadonlyMap<string, Finding>;
}

/**
 * The time limit for all questions, in real time. A preflight, which also opens the provider, stays below ten seconds.
 */
export const SURVEY_MS = 7_000;

/** Asks everything in parallel. What has not answered within the time limit is unknown. */
export async function takeSurvey(
  provider: Provider,
  spec: ClusterSpec,
  context: OperationContext,
  limitMs = SURVEY_MS,
): Promise<Survey> {
  context.report('Checking the account, the images and the downloads');
  const limit = startTimeLimit(limitMs, context.signal);
  try {
    return await askAll(provider, spec, limit);
  } catch (error) {
    context.signal.throwIfAborted();
    throw error;
  } finally {
    limit.dispose();
  }
}

async function askAll(provider: Provider, spec: ClusterSpec, limit: TimeLimit): Promise<Survey> {
  const { discovery, outside } = provider;
  const cloud = { ...partOf(provider, 'account'), ...partOf(provider, 'catalogue') } as CloudApi;
  const { signal } = limit;
  const findBases = async (): Promise<string[]> => {
    const bases = [COREOS_IMAGE, DEBIAN_IMAGE];
    const found = await Promise.all(bases.map((slug) => cloud.getImage(slug, signal)));
    return bases.filter((_, i) => found[i] !== undefined);
  };
  const files = [...neededArchives(spec), ...neededUnitFiles()];
  const { dnsZone } = spec;
  const [
    account,
    dropletCount,
    dropletNames,
    regions,
    sizes,
    image,
    availableBases,
    service,
    dnsRecords,
    foundImages,
    foundFiles,
  ] = await Promise.all([
    answer(limit, () => cloud.getAccount(signal)),
    answer(limit, () => cloud.countDroplets(signal)),
    answer(limit, () => cloud.listDropletNames(signal)),
    answer(limit, () => cloud.listRegions(signal)),
    answer(limit, () => cloud.listSizes(signal)),
    answer(limit, () => cloud.getImage(spec.image, signal)),
    answer(limit, findBases),
    answer(limit, () => (spec.bootstrap === 'discovery' ? discovery.check?.(signal) : undefined)),
    answer(limit, () => (dnsZone === undefined ? undefined : cloud.listDomainRecords(dnsZone, signal))),
    findEach(limit, neededImages(spec), ({ name }) => outside.findImage(name, signal)),
    findEach(limit, files, ({ url }) => outside.findFile(url, signal)),
  ]);
  return {
    account,
    dropletCount,
    dropletNames,
    regions,
    sizes,
    image,
    availableBases,
    discovery: service,
    dnsRecords,
    images: foundImages,
    files: foundFiles,
  };
}

const TIMEOUT_REASON = 'no answer in time';

async function answer<T>(limit: TimeLimit, question: () => Promise<T> | T): Promise<Answer<T>> {
  try {
    return { value: await limit.within(question()) };
  } catch (error) {
    if (limit.hasPassed) {
      return { failure: new ClusterError(TIMEOUT_REASON, { code: 'timedOut' }) };
    }
    if (!limit.signal.aborted && ClusterError.is(error)) {
      return { failure: error };
    }
    throw error;
  }
}

async function findEach<T extends { readonly name: string }>(
  limit: TimeLimit,
  wanted: readonly T[],
  find: (item: T) => Promise<Finding>,
): Promise<ReadonlyMap<string, Finding>> {
  const findings = wanted.map(async (item): Promise<readonly [string, Finding]> => {
    const found = await answer(limit, () => find(item));
    return [item.name, 'value' in found ? found.value : { state: 'unknown', reason: found.failure.message }];
  });
  return new Map(await Promise.all(findings));
}
