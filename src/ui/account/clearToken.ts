import * as vscode from 'vscode';
import { ownerName } from '../../core/provision/owner';
import { addPrices, formatPrice } from '../../core/model/machines/cost';
import { ClusterError } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import type { Billed } from '../../core/model/cluster/requests';
import { tokenSecret } from '../../core/model/cluster/secretKeys';
import { type AtProvider, machineWord, vendorWord } from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import type { Command, Services } from '../calls/services';
import { showWarning, tell } from '../dialogs';
import { Target } from '../target';
import { count } from '../words';
import { chooseVendor } from './chooseVendor';

const DESTROY = 'Destroy First';
const REMOVE = 'Remove Token Anyway';

/** Removes the token. Warns about machines that are still billed, because the extension can't destroy them without the token. */
export const clearToken: Command = async (services, call) => {
  const vendor = await chooseVendor(call, 'confirmed');
  if (vendor === undefined) return;
  const key = tokenSecret(vendor.provider);
  const token = await services.secrets.get(key);
  if (token === undefined) {
    tell(call, `No ${vendorWord(vendor)} token is stored.`);
    return;
  }
  const billed = await findBilled(services, vendor, token);
  if (call.by === 'apiCaller') {
    if (billed === undefined || billed.clusters.length > 0) {
      call.args.confirmed(`${describe(billed, vendor)} Removing the token`);
    }
  } else if (!(await isConfirmed(billed, vendor))) {
    return;
  }
  await services.secrets.delete(key);
  services.log.info(`The ${vendorWord(vendor)} token was removed`);
  tell(call, `${vendorWord(vendor)} token removed.`);
};

interface BilledMachines {
  readonly clusters: readonly Billed[];
  readonly names: readonly string[];
  /** ` in the account … of the team …`, or empty if the API does not return it. */
  readonly where: string;
}

/** Undefined if the API call fails, for example because the token was revoked. */
async function findBilled(
  { operator, log }: Services,
  vendor: AtProvider,
  token: string,
): Promise<BilledMachines | undefined> {
  const signal = AbortSignal.timeout(10_000);
  try {
    const core = await operator.get();
    const clusters = await core.account.listBilled(vendor.provider, signal);
    const names = clusters.map(({ clusterId }) => operator.find(clusterId)?.name ?? clusterId);
    return { clusters, names, where: clusters.length === 0 ? '' : await nameOwner(core, vendor, token, signal) };
  } catch (error) {
    log.warn(
      `Could not list the billed ${machineWord(vendor)}s: ${ClusterError.is(error) ? error.message : String(error)}`,
    );
    return undefined;
  }
}

async function nameOwner(core: Operator, vendor: AtProvider, token: string, signal: AbortSignal): Promise<string> {
  try {
    return ` in ${ownerName(await core.account.checkToken(vendor.provider, token, signal))}`;
  } catch {
    return ''; // The warning about the machines is useful without it.
  }
}

/** Asks whether to remove the token. If the user chooses to destroy the cluster first, this starts Destroy Cluster. */
async function isConfirmed(billed: BilledMachines | undefined, vendor: AtProvider): Promise<boolean> {
  if (billed?.clusters.length === 0) {
    return true;
  }
  const detail = `${describe(billed, vendor)} Without the token, this extension can't monitor or destroy ${machineWord(vendor)}s.`;
  const first = billed?.clusters[0];
  const buttons = first === undefined ? [REMOVE] : [DESTROY, REMOVE];
  const message = `Remove the ${vendorWord(vendor)} token?`;
  const chosen = await showWarning(message, { modal: true, detail }, ...buttons);
  if (chosen === DESTROY && first !== undefined) {
    await vscode.commands.executeCommand('deis.cluster.destroy', new Target(first.clusterId));
  }
  return chosen === REMOVE;
}

function describe(billed: BilledMachines | undefined, vendor: AtProvider): string {
  if (billed === undefined) {
    return `Can't check whether ${machineWord(vendor)}s are still billed.`;
  }
  const { clusters, names, where } = billed;
  const machines = clusters.reduce((sum, each) => sum + each.machines, 0);
  const money = formatPrice(addPrices(clusters), vendor);
  return `${count(machines, machineWord(vendor))} of ${joinNames(names)} cost ${money}${where}.`;
}
