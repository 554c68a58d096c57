import * as vscode from 'vscode';
import { invalidInput } from '../../core/model/errors';
import { BROWSER_WILL_ASK } from '../../core/model/apps/https';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { offerNewAddresses } from '../calls/newAddresses';
import type { Services } from '../calls/services';
import { showInfo } from '../dialogs';
import { withProgress } from '../progress';
import type { Call } from '../target';

async function offerToOpen(message: string, address: string): Promise<void> {
  const button = 'Open in Browser';
  if ((await showInfo(message, button)) === button) await vscode.env.openExternal(vscode.Uri.parse(address));
}

/** Enable HTTPS for a cluster on this computer, which has nothing to turn on. */
export async function showLocalHttps(services: Services, call: Call, cluster: ClusterSnapshot): Promise<void> {
  const { apps } = await services.operator.get();
  const app = call.by === 'user' ? call.target?.app?.name : undefined;
  const address = await withProgress(`Checking ${cluster.name}`, ({ signal }) =>
    apps.addresses.findLocalHttps(cluster.id, app ?? 'APP', signal),
  );
  if (address === undefined)
    throw invalidInput(
      `The proxy of ${cluster.name} is from an earlier version, which has no HTTPS. Run Repair Cluster.`,
      'repairCluster',
    );
  const message = `${cluster.name} already serves HTTPS, at ${address}. ${BROWSER_WILL_ASK}`;
  if (app === undefined) void showInfo(message);
  else void offerToOpen(message, address);
  offerNewAddresses(services, call, cluster, app === undefined ? undefined : { app });
}
