import type { RegistrationMode } from '../../../core/model/cluster/credentials';
import { onAnyNode } from '../../../core/ssh/nodes';
import { waitFor } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { readAdminAccount } from '../apps/adminAccount';
import { ignoreUnavailable } from '../apps/askController';
import { getKey, setKey } from '../clients/anyNode';
import { clientsOf } from '../clients/clients';
import { logIn } from './registerAdmin';

const MODE_KEY = '/deis/controller/registrationMode';
/** What the controller sets when it finds no mode. */
const DEFAULT_MODE = 'enabled';
/** The controller checks etcd every five seconds, then restarts its workers. */
const TIMEOUT_MS = 5 * 60_000;

/** As set in etcd, where the user may have written anything. */
export const readRegistrationMode = async (run: Run): Promise<string> => (await getKey(run, MODE_KEY)) ?? DEFAULT_MODE;

/** Resolves when the controller follows the new mode. */
export async function changeRegistrationMode(run: Run, mode: RegistrationMode): Promise<void> {
  await setKey(run, MODE_KEY, mode);
  await waitForRegistrationMode(run, mode);
}

export const isClosed = (mode: string): mode is 'admin_only' | 'disabled' =>
  mode === 'admin_only' || mode === 'disabled';

/** Keeps a closed mode that the user has set. Otherwise it sets `admin_only`, with which administrators can still add users. */
export async function closeRegistration(run: Run): Promise<void> {
  const mode = await readRegistrationMode(run);
  await (isClosed(mode) ? waitForRegistrationMode(run, mode) : changeRegistrationMode(run, 'admin_only'));
}

/** Waits until registrations are accepted and refused by this mode, whatever etcd says. */
async function waitForRegistrationMode(run: Run, mode: string): Promise<void> {
  const check = (): Promise<boolean> => onAnyNode(run, (node) => isFollowed(run, node, mode));
  await waitFor(run, async () => (await ignoreUnavailable(check)) === true, {
    timeoutMs: TIMEOUT_MS,
    message: `The Deis controller did not read the new registration mode, ${mode}, for 5 minutes. ${tryAgain(run)}`,
  });
}

async function isFollowed(run: Run, node: NodeConnection, mode: string): Promise<boolean> {
  const { signal } = run;
  const { controllers } = clientsOf(run);
  const isOpen = await controllers.isRegistrationOpen(node, { signal });
  if (mode === 'enabled') return isOpen;
  if (isOpen) return false;
  // Only administrators notice the difference between the other modes.
  const account = await readAdminAccount(run);
  const token = account === undefined ? undefined : await logIn(run, node, account);
  return (
    token === undefined || (await controllers.isRegistrationOpen(node, { token, signal })) === (mode !== 'disabled')
  );
}
