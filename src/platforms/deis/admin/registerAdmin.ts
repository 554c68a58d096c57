import { randomInt } from 'node:crypto';
import { noticeLostQuorum } from '../../../core/provision/explain';
import { generatePassword } from '../../../core/model/cluster/credentials';
import { ClusterError, ignoring } from '../../../core/model/errors';
import { onAnyNode } from '../../../core/ssh/nodes';
import { SILENCE_MS, waitForValue } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { forgetAdminAccount, readAdminAccount, storeAdminAccount, type AdminAccount } from '../apps/adminAccount';
import { ignoreUnavailable } from '../apps/askController';
import { clientsOf } from '../clients/clients';
import type { Controller } from '../clients/controllerApi';

const USERNAME = 'admin';
/** The controller wants an address but sends no mail. */
const EMAIL = 'admin@example.com';
/** A new controller waits for the database and migrates it, which takes minutes on nodes that swap. */
const TIMEOUT_MS = 15 * 60_000;

type Outcome = 'registered' | 'notNeeded';

/**
 * Registers the administrator, which the first user becomes. Resolves with false if the platform has an administrator already or
 * its owner has closed registration; nothing is changed then.
 */
export async function registerAdmin(run: Run): Promise<boolean> {
  const attempt = (): Promise<Outcome | undefined> =>
    ignoreUnavailable(() => onAnyNode(run, (node) => signUp(run, node)));
  // Without quorum the controller would never start.
  const result = await waitForValue(run, noticeLostQuorum(run, attempt), {
    timeoutMs: TIMEOUT_MS,
    maxSilenceMs: SILENCE_MS,
    message: `The Deis controller did not answer for 15 minutes. ${tryAgain(run)}`,
  });
  return result === 'registered';
}

/** May be repeated at any point: the account is stored before the controller learns it. */
async function signUp(run: Run, node: NodeConnection): Promise<Outcome> {
  const { controllers } = clientsOf(run);
  const { signal } = run;
  const account = (await readAdminAccount(run)) ?? { username: USERNAME, password: generatePassword() };
  await storeAdminAccount(run, account);
  // An earlier registration may have taken effect although its reply was lost.
  const token = (await logIn(run, node, account)) ?? (await register(run, node, account));
  if (token === undefined) {
    await forgetAdminAccount(run);
    return 'notNeeded';
  }
  if (await isAdministrator(controllers.open(node, token, signal), account.username)) {
    await storeAdminAccount(run, { ...account, token });
    return 'registered';
  }
  // Another user was first. The new account would only be in the way.
  await controllers.cancelAccount(node, token, signal);
  await forgetAdminAccount(run);
  return 'notNeeded';
}

/** Resolves with the token, or with undefined if the controller rejects the login. */
export const logIn = (
  run: Run,
  node: NodeConnection,
  { username, password }: AdminAccount,
): Promise<string | undefined> =>
  clientsOf(run).controllers.login(node, username, password, run.signal).catch(ignoring('loginRejected'));

/** Resolves with the token, or with undefined if registration is closed. */
async function register(run: Run, node: NodeConnection, account: AdminAccount): Promise<string | undefined> {
  const { controllers } = clientsOf(run);
  const { username, password } = account;
  try {
    await controllers.register(node, { username, password, email: EMAIL }, { signal: run.signal });
  } catch (error) {
    if (!ClusterError.is(error, 'controllerRefused')) throw error;
    if (!(await controllers.isRegistrationOpen(node, { signal: run.signal }))) return undefined;
    if (username !== USERNAME) throw error;
    // The name is taken. Only a registration shows whether the platform has an administrator.
    const other = { ...account, username: `${USERNAME}-${randomInt(1_000, 10_000)}` };
    await storeAdminAccount(run, other);
    return await register(run, node, other);
  }
  return await controllers.login(node, username, password, run.signal);
}

/** `controller` is logged in as this user. Only administrators may list the users. */
export async function isAdministrator(controller: Controller, username: string): Promise<boolean> {
  const users = await controller.listUsers().catch(ignoring('controllerRefused'));
  return users?.some((user) => user.username === username && user.isAdmin) === true;
}
