import { ClusterError } from '../../../core/model/errors';
import { onAnyNode } from '../../../core/ssh/nodes';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { unverified, type Run } from '../../../core/ports/step';
import type { Login, Users } from '../../../core/ports/admin';
import { readAdminAccount, requireAdminAccount, storeAdminAccount } from '../apps/adminAccount';
import { waitForController } from '../apps/askController';
import { withController } from '../apps/withController';
import { clientsOf } from '../clients/clients';
import { addUser } from './addUser';
import { adminSteps } from './adminSteps';
import { isAdministrator } from './registerAdmin';
import { changeRegistrationMode, closeRegistration, readRegistrationMode } from './registration';

/** The users of the Deis controller. */
export const users: Users = {
  adminSteps,
  closeRegistration,
  readAdmin: async (run) => (await readAdminAccount(run))?.username,

  async readLogin(run) {
    const { username, password } = await requireAdminAccount(run);
    return { username, password };
  },

  async logIn(run, login) {
    await waitForController(run);
    const token = await onAnyNode(run, (node) => logInAsAdministrator(run, node, login));
    run.signal.throwIfAborted();
    await storeAdminAccount(run, { ...login, token });
  },

  async add(run, user) {
    await waitForController(run);
    return await addUser(run, user);
  },

  registrationStep: (mode) => ({
    id: 'changeRegistration',
    title: 'Change registration',
    observe: () => Promise.resolve(false),
    apply: (run) => changeRegistrationMode(run, mode),
    // etcd may have the mode before the controller follows it. Only `apply` waits for that.
    verify: unverified,
  }),

  async observe(run) {
    const [mode, listed] = await Promise.allSettled([
      readRegistrationMode(run),
      withController(run, (controller) => controller.listUsers()),
    ]);
    const isRejected =
      listed.status === 'rejected' && ClusterError.is(listed.reason, 'loginRejected', 'controllerRefused');
    const hasAnswered = listed.status === 'fulfilled' || isRejected;
    return {
      ...(mode.status === 'fulfilled' ? { registration: mode.value } : {}),
      ...(listed.status === 'fulfilled' ? { userCount: listed.value.length } : {}),
      ...(hasAnswered ? { isLoginValid: !isRejected } : {}),
      isComplete: mode.status === 'fulfilled' && hasAnswered,
    };
  },
};

async function logInAsAdministrator(run: Run, node: NodeConnection, { username, password }: Login): Promise<string> {
  const { controllers } = clientsOf(run);
  const token = await controllers.login(node, username, password, run.signal);
  if (!(await isAdministrator(controllers.open(node, token, run.signal), username))) {
    throw new ClusterError(`"${username}" is not an administrator of the platform. Log in as an administrator.`, {
      code: 'loginRejected',
      remedy: 'logIn',
    });
  }
  return token;
}
