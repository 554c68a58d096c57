import { requireAdminAccount, storeAdminAccount, type AdminAccount } from '../apps/adminAccount';
import { waitForController } from '../apps/askController';
import { ClusterError, type RetryCommand } from '../../../core/model/errors';
import { onAnyNode } from '../../../core/nodes/nodes';
import { reopenPortsStep } from '../../../core/machines/firewallStep';
import type { OperatorParts } from '../../../core/cluster/operatorParts';
import type { Disposable } from '../../../core/ports/disposable';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run, Step } from '../../../core/ports/step';
import type { OperationContext } from '../../../core/model/requests';
import { addUser, type Invitation, type UserRequest } from './addUser';
import { adminSteps } from './adminSteps';
import { parsePassword, parseUsername } from './credentials';
import { isAdministrator } from './isAdministrator';
import { changeRegistrationMode } from './registration';
import type { RegistrationMode } from './registrationModes';
import type { SecuritySeen } from './securityFiles';
import { SecurityWatch } from './securityWatch';
import { clientsOf } from '../clients/clients';
import { DEIS_PORTS } from '../model/ports';

export type { Invitation, UserRequest } from './addUser';
export type { SecuritySeen } from './securityFiles';

/** The administrator of the platform, its users, and what protects the cluster. */
export interface AdminOperations extends Disposable {
  /** Polls until the returned handle is disposed. The tree calls it while it is visible. */
  watch(): Disposable;
  /** As last seen by `watch`. Undefined: not yet. */
  seen(clusterId: string): SecuritySeen | undefined;

  /** Checks the login with the controller and stores it. Rejects with loginRejected, also for a user who is no administrator. */
  logIn(clusterId: string, account: Login, context: OperationContext): Promise<void>;
  /** Rejects with loginRejected if this computer does not know the administrator. */
  readAccount(clusterId: string): Promise<Login>;
  /** Rejects with invalidInput if the name is taken. */
  addUser(clusterId: string, user: UserRequest, context: OperationContext): Promise<Invitation>;
  /** Resolves when the controller follows the new mode. */
  changeRegistration(clusterId: string, mode: RegistrationMode, context: OperationContext): Promise<void>;
  /** Opens ports 80, 443 and 2222 to the Internet. Before that, registers the administrator if there is none. */
  openPorts(clusterId: string, context: OperationContext): Promise<void>;
}

export type Login = Pick<AdminAccount, 'username' | 'password'>;

const CHANGE_REGISTRATION: RetryCommand = { title: 'Change Registration', remedy: 'refresh' };
const OPEN_PORTS: RetryCommand = { title: 'Open Router Ports', remedy: 'refresh' };

export function createAdminOperations(parts: OperatorParts): AdminOperations {
  const { deps, jobs } = parts;
  const security = new SecurityWatch(parts);

  const change = async (
    clusterId: string,
    { steps, command, context }: { steps: readonly Step[]; command: RetryCommand; context: OperationContext },
  ): Promise<void> => {
    await jobs.run({ clusterId, activity: 'working', context, needsQuorum: true, command, steps: () => steps });
    await security.refresh(clusterId);
  };

  const openPlatform = async (clusterId: string, signal: AbortSignal): Promise<Run> => {
    const run = await jobs.open(clusterId, signal);
    await waitForController(run);
    return run;
  };

  return {
    watch: () => security.watch(),
    seen: (clusterId) => security.seen(clusterId),
    dispose: () => security.dispose(),

    async logIn(clusterId, login, { signal }) {
      const account = parseLogin(login);
      const run = await openPlatform(clusterId, signal);
      const token = await onAnyNode(run, (node) => logInAsAdministrator(run, node, account));
      signal.throwIfAborted();
      await storeAdminAccount(run, { ...account, token });
      await security.refresh(clusterId);
    },

    async readAccount(clusterId) {
      parts.snapshotOf(clusterId);
      const { username, password } = await requireAdminAccount({ clusterId, secrets: deps.secrets });
      return { username, password };
    },

    async addUser(clusterId, user, { signal }) {
      const invitation = await addUser(await openPlatform(clusterId, signal), user);
      await security.refresh(clusterId);
      return invitation;
    },

    changeRegistration: (clusterId, mode, context) =>
      change(clusterId, { steps: [registrationStep(mode)], command: CHANGE_REGISTRATION, context }),

    async openPorts(clusterId, context) {
      await change(clusterId, {
        steps: [...adminSteps, reopenPortsStep(DEIS_PORTS.public)],
        command: OPEN_PORTS,
        context,
      });
      await deps.observer.refresh(clusterId);
    },
  };
}

function parseLogin({ username, password }: Login): Login {
  const [name, secret] = [parseUsername(username), parsePassword(password)];
  if ('problem' in name) throw new ClusterError(name.problem, { code: 'invalidInput', remedy: 'logIn' });
  if ('problem' in secret) throw new ClusterError(secret.problem, { code: 'invalidInput', remedy: 'logIn' });
  return { username: name.value, password: secret.value };
}

async function logInAsAdministrator(
  { platform, signal }: Run,
  node: NodeConnection,
  { username, password }: Login,
): Promise<string> {
  const { controllers } = clientsOf({ platform });
  const token = await controllers.login(node, username, password, signal);
  if (!(await isAdministrator(controllers.open(node, token, signal), username))) {
    throw new ClusterError(`"${username}" is not an administrator of the platform. Log in as an administrator.`, {
      code: 'loginRejected',
      remedy: 'logIn',
    });
  }
  return token;
}

/** Runs even if etcd has the mode: an earlier run may not have waited for the controller. */
const registrationStep = (mode: RegistrationMode): Step => ({
  id: 'changeRegistration',
  title: 'Change registration',
  observe: () => Promise.resolve(false),
  apply: (run) => changeRegistrationMode(run, mode),
  verify: () => Promise.resolve(),
});
