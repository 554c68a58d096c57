/** The tools that change nothing, and so ask nothing. */
import { isCancelled, messageOf } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { describeStructure, type FoundApp } from '../calls/findApp';
import { asData, clustersOf, findApp, findCluster, NO_CLUSTER, type Tool, type ToolCall } from './toolCall';
import type { App } from '../../core/model/apps';
import { describeFailedRequests } from '../../core/model/traffic';

const MAX_LISTED = 50;
const MAX_RELEASES = 5;

function summarizeApp({ id, structure, isFailing, requestFailures }: App): string {
  const facts = [
    describeStructure(structure),
    isFailing && 'failing',
    requestFailures && describeFailedRequests(requestFailures),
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

/** It leaves out the output of health checks and jobs, which may hold values. */
async function describeApp({ core, cluster, app }: FoundApp, signal: AbortSignal): Promise<string> {
  const { processes, releases, withImage, domains, configNames } = await core.apps.readDetails(cluster.id, app, signal);
  const list = (names: readonly string[]): string => joinNames(names, MAX_LISTED) || 'none';
  const stateOf = (all: readonly { app: string; state: string }[] = []): string =>
    all.find((each) => each.app === app)?.state ?? 'none';
  const facts = [
    `Processes: ${list(processes.map(({ type, number, release, state }) => `${type}.${number} ${release} ${state}`))}`,
    `Domains: ${list(domains)}`,
    `Names of its values: ${list(configNames)}`,
    `Database: ${stateOf(cluster.database?.databases)}. Redis: ${stateOf(cluster.redis)}.`,
    `Can roll back to: ${list(withImage.filter((version) => version !== releases[0]?.version).map((version) => `v${version}`))}`,
    ...releases.slice(0, MAX_RELEASES).map(({ version, summary }) => `v${version}: ${summary}`),
  ];
  const next =
    withImage.length === 0 ? 'is not deployed yet. Call deis_plan.' : 'is deployed. Call deis_logs for its log.';
  return `${app} on ${cluster.name} ${next}${asData(facts.join('\n'))}`;
}

export const status: Tool = (call) =>
  Promise.resolve({
    async run() {
      const { core, args, signal } = call;
      args.allow('cluster', 'app');
      await core.refresh();
      if (args.has('app')) return await describeApp(findApp(call), signal);
      const clusters = args.has('cluster') ? [findCluster(call)] : clustersOf(core);
      if (clusters.length === 0) return NO_CLUSTER;
      const texts = await Promise.all(clusters.map((cluster) => describeCluster(call, cluster)));
      return `Pass "app" for the processes and releases of one app.${asData(texts.join('\n'))}`;
    },
  });
