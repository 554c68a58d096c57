import { formatPrice } from '../../core/model/machines/cost';
import {
  isBilled,
  isSimulated,
  isOnComputer,
  isOnServers,
  machineWord,
  DEFAULT_VENDOR,
  type AtProvider,
} from '../../core/model/machines/providers';
import type { UnknownCluster } from '../../core/model/cluster/requests';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { warnOfSecrets } from '../backups/unsavedSecrets';
import type { Command } from '../calls/services';
import { confirmByTyping } from '../confirmLoss';
import { choose, showInfo, showWarning } from '../dialogs';
import { describeLeftRecords } from '../dns/leftRecords';
import { withProgress } from '../progress';
import { reportError } from '../reportError';
import { describeKept } from '../servers/chooseServer';
import { clusterItem, resolveTarget, Target, type Call } from '../target';
import { count } from '../words';
import { checkFilesOfCluster } from './checkFiles';

const QUESTION = 'Which cluster do you want to destroy?';

export const destroyCluster: Command = async ({ operator, log }, call) => {
  if (call.by === 'apiCaller') {
    call.args
      .allow('cluster', 'confirmed', 'removeImage', 'deleteDatabases', 'deleteFiles')
      .confirmed('Destroying a cluster');
  }
  const removesImage = call.by === 'apiCaller' && call.args.boolean('removeImage', false);
  const core = await operator.get();
  const isInteractive = call.by === 'user';
  if (isInteractive && call.target === undefined) {
    const unknown = await findUnknown(core);
    const id = unknown.length === 0 ? undefined : await pickAny(operator.snapshots(), unknown);
    if (unknown.length > 0 && id === undefined) {
      return undefined;
    }
    if (id !== undefined) call.target = new Target(id);
  }
  const given = call.by === 'apiCaller' ? call.args.string('cluster') : call.target?.clusterId;
  if (given !== undefined && operator.find(given) === undefined) {
    return await destroyUnknown(core, given, call);
  }
  const found = await resolveTarget(operator, call, { question: QUESTION });
  if (found === undefined) return undefined;
  const { cluster } = found;
  const { warning, deleteDatabases } = await checkDatabases(core, cluster, call);
  const files = await checkFilesOfCluster(core, cluster, call);
  const secrets = isInteractive ? await warnOfSecrets(core, cluster) : '';
  if (isInteractive && !(await isConfirmed(core, cluster, warning + files + secrets))) return undefined;
  const left = await destroy(core, cluster, { isInteractive, deleteDatabases });
  if (isOnServers(cluster)) {
    const done = `${cluster.name} is destroyed. Its changes on your servers are undone.`;
    if (isInteractive && left === undefined) void showInfo(done);
  } else if (!isOnComputer(cluster)) {
    if (isInteractive) showDestroyed(cluster.name, cluster, describeLeftRecords(core.dns, cluster.id));
  } else if (isInteractive) {
    offerToRemoveImage(core, cluster).catch((error: unknown) => reportError(error, log));
  } else if (removesImage) {
    await (await core.clusters.unusedImages(cluster.provider))?.remove();
  }
  return left;
};

/** A user agrees to delete databases by confirming a prompt that begins with `warning`. */
async function checkDatabases(core: Operator, { id, name }: { id: string; name: string }, call: Call) {
  if (call.by === 'apiCaller') return { warning: '', deleteDatabases: call.args.boolean('deleteDatabases', false) };
  const [losses, found] = await withProgress(`Looking for databases on ${name}`, ({ signal }) =>
    Promise.all([core.clusters.findLosses(id, signal), core.backups.findPassphrase(id, signal)]),
  );
  // The bucket may also have backups after Stop Backups, and of databases that have been destroyed.
  const hasBackups = found !== undefined || losses.some((loss) => loss.hasBackups === true);
  const sentences = [
    ...losses.map(({ sentence }) => sentence),
    ...(hasBackups
      ? [
          'The backups stay in their bucket, but this computer forgets their passphrase, so make sure that you have saved it.',
        ]
      : []),
    ...(found?.hasChanged === true ? ['Another computer has changed it, so run Copy Backup Passphrase first.'] : []),
  ];
  return { warning: sentences.map((each) => `${each} `).join(''), deleteDatabases: losses.length > 0 };
}

type Left = { readonly notes: readonly string[] } | undefined;

/** What is left may be billed, so the warning has a button and stays on the screen. An API caller gets the sentences. */
async function destroy(
  core: Operator,
  { id, name }: { id: string; name: string },
  { isInteractive, deleteDatabases }: { isInteractive: boolean; deleteDatabases: boolean },
): Promise<Left> {
  const notes: string[] = [];
  const onLeft = (note: string): void => void notes.push(note);
  const asks = isInteractive && { onNotUndone: (reasons: readonly string[]) => askToRetry(name, reasons) };
  try {
    await withProgress(`Destroying ${name}`, (context) =>
      core.clusters.destroy(id, { ...context, ...asks, onLeft, deleteDatabases }),
    );
  } finally {
    if (isInteractive && notes.length > 0) void showWarning(notes.join(' '), 'OK');
  }
  return notes.length === 0 ? undefined : { notes };
}

async function askToRetry(name: string, reasons: readonly string[]): Promise<'retry' | 'forget' | undefined> {
  const detail = [
    ...reasons,
    'Check your network, VPN and SSH agent, then retry. Forget Cluster removes the cluster from this computer only, and you must then clean up these servers yourself.',
  ].join('\n\n');
  const message = `${name} could not be removed from ${count(reasons.length, 'server')}. Its apps may still run there.`;
  const chosen = await showWarning(message, { modal: true, detail }, 'Retry', 'Forget Cluster');
  return chosen && (chosen === 'Retry' ? 'retry' : 'forget');
}

async function offerToRemoveImage(core: Operator, { name, provider }: ClusterSnapshot): Promise<void> {
  const done = `${name} is destroyed. Its containers, volumes and network are removed.`;
  const images = await core.clusters.unusedImages(provider);
  if (images === undefined) {
    void showInfo(done);
    return;
  }
  const kept = 'The image of the nodes is kept, so the next cluster starts faster.';
  if ((await showInfo(`${done} ${kept}`, 'Remove Image')) === undefined) return;
  await withProgress('Removing the image of the nodes', ({ signal }) => images.remove(signal));
  void showInfo('The image of the nodes is removed.');
}

/** Refreshes first: the account is not polled while the tree is hidden. */
async function findUnknown(core: Operator): Promise<readonly UnknownCluster[]> {
  await withProgress('Looking for clusters in the account', async ({ signal }) => {
    await core.refresh();
    signal.throwIfAborted();
  });
  return core.account.unknownClusters();
}

/** Includes clusters from other computers, because they are billed too. A single cluster needs no quick pick. */
async function pickAny(
  clusters: readonly ClusterSnapshot[],
  unknown: readonly UnknownCluster[],
): Promise<string | undefined> {
  const items = [
    ...clusters.map((cluster) => ({ ...clusterItem(cluster), id: cluster.id })),
    ...unknown.map((cluster) => ({
      label: cluster.clusterId,
      description: `created on another computer${cluster.isWithinReach ? '' : ` · in ${cluster.foundIn}`}`,
      detail: `${count(cluster.machines, machineWord(cluster))} · ${formatPrice(cluster, cluster)}`,
      id: cluster.clusterId,
    })),
  ];
  if (items.length === 1) {
    return items[0]?.id;
  }
  return (await choose(items, { title: QUESTION, placeHolder: 'Cluster' }))?.id;
}

/** Destroys a cluster without a journal on this computer: deletes the machines that have its tag. */
async function destroyUnknown(core: Operator, id: string, call: Call): Promise<Left> {
  const isInteractive = call.by === 'user';
  const { warning, deleteDatabases } = await checkDatabases(core, { id, name: id }, call);
  const known = core.account.unknownClusters().find(({ clusterId }) => clusterId === id);
  const price = known === undefined ? '' : `This ends the charges of ${formatPrice(known, known)}. `;
  const prompt = `This computer has no record of the cluster. This permanently deletes all ${known === undefined ? 'machine' : machineWord(known)}s with its tag. ${price}Type ${id} to confirm.`;
  if (isInteractive && !(await confirmByTyping(id, `Destroy Cluster ${id}`, warning + prompt))) {
    return undefined;
  }
  const left = await destroy(core, { id, name: id }, { isInteractive, deleteDatabases });
  if (isInteractive) showDestroyed(id, known ?? { provider: DEFAULT_VENDOR }, describeLeftRecords(core.dns, id));
  return left;
}

function showDestroyed(name: string, cluster: AtProvider, leftovers = ''): void {
  const state = isBilled(cluster) ? 'deleted and no longer billed' : 'deleted';
  void showInfo(`${name} is destroyed. All its ${machineWord(cluster)}s are ${state}.${leftovers}`);
}

async function isConfirmed(core: Operator, cluster: ClusterSnapshot, warning: string): Promise<boolean> {
  const { name, nodes } = cluster;
  const kind = isSimulated(cluster) ? `simulated ${machineWord(cluster)}` : machineWord(cluster);
  const machines = nodes.length === 0 ? 'everything created for it' : `${count(nodes.length, kind)} and all their data`;
  const address = cluster.reservedIp === undefined ? '' : `, and the reserved IP ${cluster.reservedIp.address}`;
  const effect = isOnServers(cluster)
    ? `This permanently deletes all apps, and undoes the cluster's changes on ${count(nodes.length, kind)}. No server is deleted, and your own files and containers stay.`
    : `This permanently deletes ${machines}${address}. ${describeSavings(cluster)}`;
  const kept = isOnServers(cluster) ? await describeKept(core, cluster.id) : [];
  const prompt = [effect, ...kept, `Type ${name} to confirm.`].join(' ');
  return await confirmByTyping(name, `Destroy Cluster ${name}`, warning + prompt);
}

function describeSavings(cluster: ClusterSnapshot): string {
  if (!isBilled(cluster)) {
    return 'The cluster is free.';
  }
  if (cluster.cost.isUnknown === true) {
    return `This ends the charges for its ${machineWord(cluster)}s. Their price is unknown.`;
  }
  return cluster.cost.hourly === 0
    ? 'Nothing is billed for it.'
    : `This ends the charges of ${formatPrice(cluster.cost, cluster)}.`;
}
