import * as vscode from 'vscode';
import type { AccessOperations } from '../../core/lifecycle/access/access';
import { ClusterError } from '../../core/model/errors';
import { tokenSecret } from '../../core/model/secretKeys';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { needsToken, machineWord, vendorWord } from '../../core/model/providers';
import type { Command, Services } from '../calls/services';
import { showInfo } from '../dialogs';
import { REMEDIES, runRemedy } from '../reportError';
import { FILTERS, readAccess } from './accessFiles';
import { askPassphrase } from './askPassphrase';

/** Gives this computer access to a cluster from another one, with a file from Export Access. */
export const importAccess: Command = async (services, call) => {
  const { access } = await services.operator.get();
  if (call.by === 'program') {
    const { args } = call;
    const file = vscode.Uri.file(args.allow('file', 'passphrase').absolutePath('file'));
    const passphrase = args.secret('passphrase');
    return await access.import(await readAccess(file), passphrase);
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
    void showNextSteps(services, cluster);
  }
  return cluster;
};

async function importByHand(access: AccessOperations, text: string): Promise<ClusterSnapshot | undefined> {
  const id = access.clusterOf(text);
  let cluster: ClusterSnapshot | undefined;
  await askPassphrase({
    title: `Import Access to ${id}`,
    prompt: 'Enter the passphrase that was chosen in Export Access.',
    async check(passphrase, signal) {
      try {
        cluster = await access.import(text, passphrase, signal);
        return undefined;
      } catch (error) {
        if (ClusterError.is(error, 'wrongPassphrase')) return error.message;
        throw error;
      }
    },
  });
  return cluster;
}

async function showNextSteps({ secrets }: Services, { name, provider }: ClusterSnapshot): Promise<void> {
  if (!needsToken({ provider }) || (await secrets.get(tokenSecret(provider))) !== undefined) {
    void showInfo(`Imported access to ${name}.`);
    return;
  }
  const { title } = REMEDIES.setToken;
  const message = `Imported access to ${name}. To monitor and destroy its ${machineWord({ provider })}s, set a ${vendorWord({ provider })} token of its team.`;
  if ((await showInfo(message, title)) === title) await runRemedy('setToken');
}
