import * as vscode from 'vscode';
import type { AccessOperations } from '../../core/access/access';
import { computerNameProblem, type ListedKey } from '../../core/model/cluster/access';
import { ClusterError } from '../../core/model/errors';
import { tokenSecret } from '../../core/model/cluster/secretKeys';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { needsToken, machineWord, vendorWord } from '../../core/model/machines/providers';
import type { Command, Services } from '../calls/services';
import { showInfo, showInputBox } from '../dialogs';
import { withProgress } from '../progress';
import { REMEDIES, runRemedy } from '../reportError';
import { FILTERS, readAccess } from './accessFiles';
import { askPassphrase } from '../askPassphrase';

/** Gives this computer access to a cluster from another one, with a file from Export Access. */
export const importAccess: Command = async (services, call) => {
  const { access, keys } = await services.operator.get();
  if (call.by === 'apiCaller') {
    const { args } = call;
    const file = vscode.Uri.file(args.allow('file', 'passphrase', 'name').absolutePath('file'));
    const passphrase = args.secret('passphrase');
    const name = args.has('name') ? args.string('name') : undefined;
    return await access.import(await readAccess(file), passphrase, undefined, name);
  }
  const [file] =
    (await vscode.window.showOpenDialog({ title: 'Import Access', openLabel: 'Import Access', filters: FILTERS })) ??
    [];
  if (file === undefined) {
    return undefined;
  }
  const cluster = await importByHand(access, await readAccess(file));
  if (cluster !== undefined) {
    services.log.info(`Imported access to ${cluster.id}`);
    services.tree
      .reveal(cluster)
      .catch((error: unknown) => services.log.debug(`Could not reveal the cluster: ${String(error)}`));
    void showNextSteps(services, cluster, describeOwnKey(cluster, keys.keysOf(cluster.id)));
  }
  return cluster;
};

async function importByHand(access: AccessOperations, text: string): Promise<ClusterSnapshot | undefined> {
  const id = access.clusterOf(text);
  let cluster: ClusterSnapshot | undefined;
  let suggestion: string | undefined;
  const accepted = await askPassphrase({
    title: `Import Access to ${id}`,
    prompt: 'Enter the passphrase that was chosen in Export Access.',
    async check(passphrase, signal) {
      try {
        suggestion = await access.suggestName(text, passphrase);
        if (suggestion === undefined) cluster = await access.import(text, passphrase, signal);
        return undefined;
      } catch (error) {
        if (ClusterError.is(error, 'wrongPassphrase')) return error.message;
        throw error;
      }
    },
  });
  if (accepted === undefined || suggestion === undefined) return cluster;
  const name = await showInputBox({
    title: `Import Access to ${id}`,
    prompt: 'Enter a name for this computer. It gets a key of its own, and others see this name in the list of keys.',
    value: suggestion,
    ignoreFocusOut: true,
    validateInput: computerNameProblem,
  });
  if (name === undefined) return undefined;
  return await withProgress(`Importing access to ${id}`, ({ signal }) => access.import(text, accepted, signal, name));
}

function describeOwnKey(cluster: ClusterSnapshot, keys: readonly ListedKey[] = []): string {
  if (cluster.software.name !== 'swarm') return '';
  const own = keys.find(({ isOwn }) => isOwn);
  return own?.kind === 'computer'
    ? ` This computer has the key "${own.name}".`
    : " This computer has no key of its own yet. Import the file again when the nodes answer and have the newest agent. If they reject the file's key, it was revoked.";
}

async function showNextSteps(
  { secrets }: Services,
  { name, provider }: ClusterSnapshot,
  aboutKey: string,
): Promise<void> {
  if (!needsToken({ provider }) || (await secrets.get(tokenSecret(provider))) !== undefined) {
    void showInfo(`Imported access to ${name}.${aboutKey}`);
    return;
  }
  const { title } = REMEDIES.setToken;
  const message = `Imported access to ${name}. To monitor and destroy its ${machineWord({ provider })}s, set a ${vendorWord({ provider })} token of its team.${aboutKey}`;
  if ((await showInfo(message, title)) === title) await runRemedy('setToken');
}
