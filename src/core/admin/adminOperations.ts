import type { OperatorParts } from '../operations/operatorParts';
import { required } from '../model/abilities';
import { reopenPortsStep } from '../provision/firewallStep';
import { parsePassword, parseUsername, type RegistrationMode } from '../model/credentials';
import { ClusterError, type RetryCommand } from '../model/errors';
import type { OperationContext } from '../model/requests';
import type { Disposable } from '../ports/host';
import type { Platform } from '../ports/platform';
import type { Step } from '../ports/step';
import type { Invitation, Login, UserRequest } from '../ports/admin';
import { SecurityWatch, type SecuritySeen } from './securityWatch';

/** The administrator of the platform, its users, and what protects the cluster. */
export interface AdminOperations extends Disposable {
  /** Polls until the returned handle is disposed. The tree calls it while it is visible. */
  watch(): Disposable;
  /** As last seen by `watch`. Undefined: not yet. */
  seen(clusterId: string): SecuritySeen | undefined;

  /** Checks the login and stores it. Rejects with loginRejected, also for a user who is no administrator. */
  logIn(clusterId: string, account: Login, context: OperationContext): Promise<void>;
  /** Rejects with loginRejected if this computer does not know the administrator. */
  readAccount(clusterId: string): Promise<Login>;
  /** Rejects with invalidInput if the name is taken. */
  addUser(clusterId: string, user: UserRequest, context: OperationContext): Promise<Invitation>;
  /** Resolves when the platform follows the new mode. */
  changeRegistration(clusterId: string, mode: RegistrationMode, context: OperationContext): Promise<void>;
  /** Opens the platform's public ports to the Internet. Before that, registers the administrator if there is none. */
  openPorts(clusterId: string, context: OperationContext): Promise<void>;
}

const CHANGE_REGISTRATION: RetryCommand = { title: 'Change Registration', remedy: 'refresh' };
const OPEN_PORTS: RetryCommand = { title: 'Open Router Ports', remedy: 'refresh' };

export function createAdminOperations(parts: OperatorParts): AdminOperations {
  const { deps, runner } = parts;
  const security = new SecurityWatch(parts);

  const change = async (
    clusterId: string,
    {
      steps,
      command,
      context,
    }: { steps: (platform: Platform) => Step[]; command: RetryCommand; context: OperationContext },
  ): Promise<void> => {
    await runner.run({
      clusterId,
      activity: 'working',
      context,
      needsQuorum: true,
      command,
      steps: (_, platform) => steps(platform),
    });
    await security.refresh(clusterId);
  };

  return {
    watch: () => security.watch(),
    seen: (clusterId) => security.seen(clusterId),
    dispose: () => security.dispose(),

    async logIn(clusterId, login, { signal }) {
      const account = parseLogin(login);
      const run = await runner.open(clusterId, signal);
      await required(run.platform, 'users').logIn(run, account);
      await security.refresh(clusterId);
    },

    async readAccount(clusterId) {
      parts.snapshotOf(clusterId);
      const users = required(parts.platformOf(clusterId), 'users');
      return await users.readLogin({ clusterId, secrets: deps.secrets });
    },

    async addUser(clusterId, user, { signal }) {
      const run = await runner.open(clusterId, signal);
      const invitation = await required(run.platform, 'users').add(run, user);
      await security.refresh(clusterId);
      return invitation;
    },

    changeRegistration: (clusterId, mode, context) =>
      change(clusterId, {
        steps: (platform) => [required(platform, 'users').registrationStep(mode)],
        command: CHANGE_REGISTRATION,
        context,
      }),

    async openPorts(clusterId, context) {
      await change(clusterId, {
        steps: ({ users, ports }) => [...(users?.adminSteps ?? []), reopenPortsStep(ports.public)],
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
