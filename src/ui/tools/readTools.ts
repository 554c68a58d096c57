/** The tools that change nothing, and so ask nothing. */
import { labelOfWarning, withoutDismissed } from '../../core/model/apps/checks';
import { isCancelled, messageOf } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { describeStructure, type FoundApp } from '../calls/findApp';
import {
  asData,
  clustersOf,
  findApp,
  findCluster,
  hidingValues,
  NO_CLUSTER,
  type Tool,
  type ToolCall,
} from './toolCall';
import type { App, AppDetails } from '../../core/model/cluster/apps';
import { addressOfHost } from '../../core/model/apps/https';
import { internalAddress } from '../../core/model/cluster/names';
import { nameModes } from '../../core/model/apps/modes';
import { describeFailedRequests } from '../../core/model/apps/traffic';

const MAX_LISTED = 50;
const MAX_RELEASES = 5;

function summarizeApp({ id, structure, modes, isFailing, requestFailures, warnings }: App): string {
  const facts = [
    describeStructure(structure),
    ...nameModes(modes),
    isFailing && 'failing',
    requestFailures && describeFailedRequests(requestFailures),
    ...new Set(withoutDismissed(warnings).map((warning) => `warning: ${labelOfWarning(warning)}`)),
  ];
  return `${id} (${facts.filter(Boolean).join(', ')})`;
}

async function describeCluster({ core, signal }: ToolCall, cluster: ClusterSnapshot): Promise<string> {
  const apps = await core.apps.list(cluster.id, signal).then(
    (all) => all.map(summarizeApp),
    (error: unknown) => {
      if (isCancelled(error)) throw error;
      return [`unknown. ${messageOf(error)}`];
    },
  );
  const state = [cluster.summary, cluster.problem].join(' ').trim();
  return `Cluster ${cluster.name} (id ${cluster.id}): ${state}\nApps: ${joinNames(apps, MAX_LISTED) || 'none'}`;
}

async function findAddress(
  { core, cluster, app }: FoundApp,
  details: AppDetails,
  signal: AbortSignal,
): Promise<string> {
  if (details.settings?.isPrivate === true)
    return `${internalAddress(app)}, only for its own site and its allowed callers`;
  const local = await core.apps.addresses.findForBrowser(cluster.id, app, signal);
  return (
    local ?? addressOfHost(details.settings?.primaryDomain ?? `${app}.${cluster.domain ?? ''}`, details.certificates)
  );
}

/** It leaves out the output of health checks and jobs, which may hold values. */
async function describeApp({ core, cluster, app }: FoundApp, signal: AbortSignal): Promise<string> {
  const details = await core.apps.readDetails(cluster.id, app, signal);
  const { processes, releases, withImage, domains, modes, configNames } = details;
  const list = (names: readonly string[]): string => joinNames(names, MAX_LISTED) || 'none';
  const stateOf = (all: readonly { app: string; state: string }[] = []): string =>
    all.find((each) => each.app === app)?.state ?? 'none';
  const facts = [
    `Address: ${await findAddress({ core, cluster, app }, details, signal)}`,
    `Processes: ${list(processes.map(({ type, number, release, state }) => `${type}.${number} ${release} ${state}`))}`,
    `Domains: ${list(domains)}`,
    `Modes: ${list(nameModes(modes))}`,
    `Names of its variables: ${list(configNames)}`,
    `Database: ${stateOf(cluster.database?.databases)}. Redis: ${stateOf(cluster.redis)}.`,
    `Can roll back to: ${list(withImage.filter((version) => version !== releases[0]?.version).map((version) => `v${version}`))}`,
    ...releases.slice(0, MAX_RELEASES).map(({ version, summary }) => `v${version}: ${summary}`),
  ];
  const next =
    withImage.length === 0 ? 'is not deployed yet. Call deisPlan.' : 'is deployed. Call deisLogs for its log.';
  return `${app} on ${cluster.name} ${next}${asData(facts.join('\n'))}`;
}

/** A path or an address may be a part of a value. */
async function describeWarnings(found: FoundApp, signal: AbortSignal): Promise<string> {
  const apps = await found.core.apps.list(found.cluster.id, signal);
  const texts = withoutDismissed(apps.find(({ id }) => id === found.app)?.warnings).map(({ text }) => text);
  const outcome = { said: '\nThe cluster has found faults in the running app.', output: () => texts.join('\n') };
  return texts.length === 0 ? '' : await hidingValues(found, signal, () => Promise.resolve(outcome));
}

export const status: Tool = (call) =>
  Promise.resolve({
    async run() {
      const { core, args, signal } = call;
      args.allow('cluster', 'app');
      await core.refresh();
      if (args.has('app')) {
        const found = findApp(call);
        return (await describeApp(found, signal)) + (await describeWarnings(found, signal));
      }
      const clusters = args.has('cluster') ? [findCluster(call)] : clustersOf(core);
      if (clusters.length === 0) return NO_CLUSTER;
      const texts = await Promise.all(clusters.map((cluster) => describeCluster(call, cluster)));
      return `Pass "app" for the processes, releases and warnings of one app.${asData(texts.join('\n'))}`;
    },
  });
