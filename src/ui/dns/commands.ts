import * as vscode from 'vscode';
import type { DnsReport } from '../../core/dns/checkDns';
import { isForProduction } from '../../core/model/cluster/production';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { isOnComputer } from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { findBrowserAddress } from '../apps/browserAddress';
import type { Command, Services } from '../calls/services';
import { showError, showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { MAX_BUTTONS, REMEDIES, runRemedy } from '../reportError';
import { resolveTarget, Target, type Call } from '../target';

const hasNodes = (cluster: ClusterSnapshot): boolean =>
  !isOnComputer(cluster) && cluster.nodes.some(({ publicAddress }) => publicAddress !== undefined);
const NONE = 'There is no cluster with nodes yet.';

async function findCluster({ operator }: Services, call: Call, question: string): Promise<ClusterSnapshot | undefined> {
  if (call.by === 'apiCaller') call.args.allow('cluster');
  return (await resolveTarget(operator, call, { question, cluster: hasNodes, none: NONE }))?.cluster;
}

/** Resolves the platform's names like a browser on this computer, and asks the routers behind them. */
const checkDns: Command = async (services, call) => {
  const cluster = await findCluster(services, call, "Which cluster's DNS do you want to check?");
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const report = await withProgress(`Checking the DNS names of ${cluster.name}`, ({ signal }) =>
    core.dns.check(cluster.id, signal),
  );
  if (call.by === 'apiCaller') return report;
  void showReport(services, core, cluster, report);
  return undefined;
};

const COPY = 'Copy DNS Records';
const CHECK = 'Check DNS';
const OPEN = 'Open in Browser';

async function showReport(
  { context }: Services,
  core: Operator,
  { id }: ClusterSnapshot,
  report: DnsReport,
): Promise<void> {
  const { state, message, localUrl, remedy = 'configurePlatform' } = report;
  const { title } = REMEDIES[remedy];
  const show = {
    working: showInfo,
    limited: showWarning,
    failed: showError,
  }[state];
  const copies = core.dns.choiceOf(id)?.kind === 'own' ? [COPY] : [];
  const buttons = [...(localUrl === undefined ? [] : [OPEN]), ...(state === 'working' ? [] : [...copies, title])];
  const local = localUrl === undefined ? '' : ` The names are simulated: on this computer, use ${localUrl}.`;
  const chosen = await show(`${message}${local}`, ...buttons.slice(0, MAX_BUTTONS));
  if (chosen === OPEN && localUrl !== undefined)
    await vscode.env.openExternal(vscode.Uri.parse(await findBrowserAddress(localUrl, context)));
  if (chosen === COPY) await vscode.commands.executeCommand('deis.dns.copyRecords', new Target(id));
  if (chosen === title) await runRemedy(remedy, new Target(id));
}

/** Copies a text about the platform's names. An API caller gets it as the result instead. */
const copyText =
  (what: {
    readonly question: string;
    readonly title: string;
    readonly read: (core: Operator, clusterId: string, signal: AbortSignal) => Promise<string>;
    readonly done: string;
    /** Check DNS is the next step. */
    readonly offersCheck?: true;
  }): Command =>
  async (services, call) => {
    const cluster = await findCluster(services, call, what.question);
    if (cluster === undefined) return undefined;
    const core = await services.operator.get();
    const text = await withProgress(`${what.title} of ${cluster.name}`, ({ signal }) =>
      what.read(core, cluster.id, signal),
    );
    if (call.by === 'apiCaller') return text;
    await vscode.env.clipboard.writeText(text);
    const buttons = what.offersCheck === true && isForProduction(cluster) ? [CHECK] : [];
    void showInfo(what.done, ...buttons).then(async (chosen) => {
      if (chosen === CHECK) await vscode.commands.executeCommand('deis.dns.check', new Target(cluster.id));
    });
    return undefined;
  };

const copyRecords = copyText({
  question: "Which cluster's DNS records do you want to copy?",
  title: 'Reading the DNS records',
  read: (core, clusterId, signal) => core.dns.records(clusterId, signal),
  done: 'DNS records copied. Import or create them at your DNS provider, then run Check DNS.',
  offersCheck: true,
});

const copyHosts = copyText({
  question: "Which cluster's names do you want to copy for the hosts file?",
  title: 'Reading the names',
  read: (core, clusterId, signal) => core.dns.hosts(clusterId, signal),
  done:
    'Lines for the hosts file copied. Add them as administrator: on Windows to C:\\Windows\\System32\\drivers\\etc\\hosts, ' +
    'on macOS and Linux to /etc/hosts.',
});

export const dnsCommands: Readonly<Record<string, Command>> = {
  'deis.dns.check': checkDns,
  'deis.dns.copyRecords': copyRecords,
  'deis.dns.copyHosts': copyHosts,
};
