import { findDenyingFirewall, separatesNodes } from '../provision/nodeTraffic';
import { ClusterError } from '../model/errors';
import { findExposure } from '../model/cluster/exposure';
import { machineWord } from '../model/machines/providers';
import { offers } from '../ports/cloud';
import { isHung, logFailure, tryToRead, withDeadline, type Check } from './check';
import type { FirewallList } from './firewallList';
import { readUntaggedNamesakes } from './namesakes';
import { without, type MachineSeen, type Observation } from './observation';
import { readCloud } from './readCloud';

const CLOUD_MS = 20_000;
/** Each deleted node costs a call. */
const NAMESAKES_INTERVAL_MS = 30_000;

export async function checkCloud(check: Check, firewalls: FirewallList): Promise<void> {
  const { provider, cluster } = check;
  const subject = `the ${machineWord(cluster.spec)}s`;
  try {
    const machines = await withDeadline(check, CLOUD_MS, (until) =>
      readCloud(provider, cluster, check.seen().machines, until),
    );
    // Reading the machines has already verified that the token belongs to the right team.
    const rules = await tryToRead(check, 'the firewalls', () => readFirewalls(check, firewalls, machines));
    const address = await tryToRead(check, 'the reserved IP', () => readAddress(check));
    const news = {
      machines,
      ...rules,
      ...address,
      ...(await checkNamesakes(check, machines)),
      cloudSeenAt: check.time.now(),
    };
    check.update((seen) => ({ ...without(seen, 'cloudProblem'), ...news }));
  } catch (error) {
    check.signal.throwIfAborted();
    logFailure(check, subject, error);
    if (isHung(check)) return;
    const cloudProblem = ClusterError.is(error) ? error.message : `Can't read ${subject} from the provider.`;
    check.update((seen) => ({ ...seen, cloudProblem }));
  }
}

async function readAddress(check: Check): Promise<Partial<Observation>> {
  const { cloud } = check.provider;
  const { address } = check.cluster.journal?.reservedIp ?? {};
  if (address === undefined || !offers(cloud, 'reservedIps')) return {};
  const ip = await withDeadline(check, CLOUD_MS, (until) => cloud.getReservedIp(address, until));
  if (ip === undefined) return { reservedIp: { address, isDeleted: true } };
  const { isLocked, instanceId } = ip;
  return { reservedIp: { address, isLocked, ...(instanceId !== undefined && { instanceId }) } };
}

async function readFirewalls(
  check: Check,
  list: FirewallList,
  machines: readonly MachineSeen[],
): Promise<Partial<Observation>> {
  const { provider, cluster } = check;
  if (!offers(provider.cloud, 'firewalls')) return {};
  const firewalls = await withDeadline(check, CLOUD_MS, (until) => list.read(cluster.spec.provider, provider, until));
  const living = machines.filter(({ status }) => status !== 'gone').map((machine) => ({ tags: [], ...machine }));
  return {
    exposure: findExposure(living, firewalls, cluster.platform.ports),
    denyingFirewall: findDenyingFirewall(living, firewalls, cluster.platform.ports),
    areNodesSeparated: separatesNodes(cluster.id, living, firewalls, cluster.platform.ports),
  };
}

async function checkNamesakes(check: Check, machines: readonly MachineSeen[]): Promise<Partial<Observation>> {
  const { provider, cluster } = check;
  const namesakesAt = check.time.now();
  const isDue = namesakesAt - (check.seen().namesakesAt ?? -Infinity) >= NAMESAKES_INTERVAL_MS;
  if (cluster.activity !== undefined || !isDue) return {};
  const untaggedNamesakes = await tryToRead(check, `the ${machineWord(cluster.spec)}s by name`, () =>
    withDeadline(check, CLOUD_MS, (until) => readUntaggedNamesakes(provider, cluster, machines, until)),
  );
  return { namesakesAt, ...(untaggedNamesakes === undefined ? {} : { untaggedNamesakes }) };
}
