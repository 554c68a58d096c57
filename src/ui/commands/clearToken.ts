import * as vscode from 'vscode';
import { ownerName } from '../../core/provision/owner';
import { addPrices, formatPrice } from '../../core/model/cost';
import { ClusterError } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import type { Billed } from '../../core/model/requests';
import { tokenSecret } from '../../core/model/secretKeys';
import type { Operator } from '../../core/operator';
import type { Command, Services } from '../calls/services';
import { showWarning, tell } from '../dialogs';
import { Target } from '../target';
import { count } from '../words';

const DESTROY = 'Destroy First';
const REMOVE = 'Remove Token Anyway';

/** Removes the token. Warns about machines that are still billed, because the extension can't destroy them without the token. */
export const clearToken: Command = async (services, call) => {
  const key = tokenSecret('digitalocean');
  if (call.by === 'program') {
    call.args.allow('confirmed');
  }
  const token = await services.secrets.get(key);
  if (token === undefined) {
    tell(call, 'No DigitalOcean token is stored.');
    return;
  }
  const billed = await findBilled(services, token);
  if (call.by === 'program') {
    if (billed === undefined || billed.clusters.length > 0) {
      call.args.confirmed(`${describe(billed)} Removing the token`);
    }
  } else if (!(await isConfirmed(billed))) {
    return;
  }
  await services.secrets.delete(key);
  services.log.info('The DigitalOcean token was removed');
  tell(call, 'DigitalOcean token removed.');
};

interface BilledMachines {
  readonly clusters: readonly Billed[];
  /** ` in the account … of the team …`, or empty if the API does not return it. */
  readonly where: string;
}

/** Undefined if the API call fails, for example because the token was revoked. */
async function findBilled({ operator, log }: Services, token: string): Promise<BilledMachines | undefined> {
  const signal = AbortSignal.timeout(10_000);
  try {
    const core = await operator.get();
    const clusters = await core.account.listBilled('digitalocean', signal);
    return { clusters, where: clusters.length === 0 ? '' : await nameOwner(core, token, signal) };
  } catch (error) {
    log.warn(`Could not list the billed droplets: ${ClusterError.is(error) ? error.message : String(error)}`);
    return undefined;
  }
}

async function nameOwner(core: Operator, token: string, signal: AbortSignal): Promise<string> {
  try {
    return ` in ${ownerName(await core.account.checkToken(token, signal))}`;
  } catch {
    return ''; // The warning about the machines is useful without it.
  }
}

/** Asks whether to remove the token. If the user chooses to destroy the cluster first, this starts Destroy Cluster. */
async function isConfirmed(billed: BilledMachines | undefined): Promise<boolean> {
  if (billed?.clusters.length === 0) {
    return true;
  }
  const detail = `${describe(billed)} Without the token, this extension can't monitor or destroy droplets.`;
  const first = billed?.clusters[0];
  const buttons = first === undefined ? [REMOVE] : [DESTROY, REMOVE];
  const message = 'Remove the DigitalOcean token?';
  const chosen = await showWarning(message, { modal: true, detail }, ...buttons);
  if (chosen === DESTROY && first !== undefined) {
    await vscode.commands.executeCommand('deis.cluster.destroy', new Target(first.clusterId));
  }
  return chosen === REMOVE;
}

function describe(billed: BilledMachines | undefined): string {
  if (billed === undefined) {
    return "Can't check whether droplets are still billed.";
  }
  const { clusters, where } = billed;
  const machines = clusters.reduce((sum, each) => sum + each.machines, 0);
  const money = formatPrice(addPrices(clusters));
  return `${count(machines, 'droplet')} of ${joinNames(clusters.map((b) => b.clusterId))} cost ${money}${where}.`;
}
