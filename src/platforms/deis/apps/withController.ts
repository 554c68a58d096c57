import { ClusterError } from '../../../core/model/errors';
import { onAnyNode } from '../../../core/ssh/nodes';
import type { Run } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { requireAdminAccount, storeAdminAccount, type AdminAccount } from './adminAccount';
import type { Controller } from '../clients/controllerApi';
import { clientsOf } from '../clients/clients';

/**
 * Runs `work` with the platform's controller, logged in as its administrator. Another node is tried when one does not answer, and
 * the login is renewed when its token is no longer valid.
 * @throws ClusterError loginRejected if this computer does not know the administrator
 */
export async function withController<T>(
  run: Run,
  work: (controller: Controller, node: NodeConnection) => Promise<T>,
): Promise<T> {
  const account = await requireAdminAccount(run);
  return await onAnyNode(run, async (node) => {
    const { controllers } = clientsOf(run);
    try {
      const token = account.token ?? (await logIn(run, node, account));
      return await work(controllers.open(node, token, run.signal), node);
    } catch (error) {
      if (account.token === undefined || !ClusterError.is(error, 'loginRejected')) throw error;
      return await work(controllers.open(node, await logIn(run, node, account), run.signal), node);
    }
  });
}

async function logIn(run: Run, node: NodeConnection, { username, password }: AdminAccount): Promise<string> {
  const token = await clientsOf(run).controllers.login(node, username, password, run.signal);
  await storeAdminAccount(run, { username, password, token });
  return token;
}
