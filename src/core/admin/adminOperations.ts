import type { OperatorParts } from '../operations/operatorParts';
import { required } from '../model/abilities';
import { reopenPortsStep } from '../provision/firewallStep';
import { parsePassword, parseUsername, type RegistrationMode } from '../model/credentials';
import { invalidInput, type RetryCommand } from '../model/errors';
import type { OperationContext } from '../model/requests';
import type { Platform } from '../ports/platform';
import type { Step } from '../ports/step';
import type { Invitation, Login, UserRequest } from '../ports/admin';
import { SecurityWatch } from './securityWatch';

/** The administrator of the platform, its users, and what protects the cluster. */
export type AdminOperations = ReturnType<typeof createAdminOperations>;

const CHANGE_REGISTRATION: RetryCommand = { title: 'Change Registration', remedy: 'refresh' };
const OPEN_PORTS: RetryCommand = { title: 'Open Router Ports', remedy: 'refresh' };

export function createAdminOperations(parts: OperatorParts) {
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
    /** Polls until the returned handle is disposed. The tree calls it while it is visible. */
    watch: () => security.watch(),
    /** As last seen by `watch`. Undefined: not yet. */
    seen: (clusterId: string) => security.seen(clusterId),
    dispose: () => security.dispose(),

    /** Checks the login and stores it. Rejects with loginRejected, also for a user who is no administrator. */
    async logIn(clusterId: string, login: Login, { signal }: OperationContext) {
      const account = parseLogin(login);
      const run = await runner.open(clusterId, signal);
      await required(run.platform, 'users').logIn(run, account);
      await security.refresh(clusterId);
    },

    /** Rejects with loginRejected if this computer does not know the administrator. */
    async readAccount(clusterId: string): Promise<Login> {
      parts.snapshotOf(clusterId);
      const users = required(parts.platformOf(clusterId), 'users');
      return await users.readLogin({ clusterId, secrets: deps.secrets });
    },

    /** Rejects with invalidInput if the name is taken. */
    async addUser(clusterId: string, user: UserRequest, { signal }: OperationContext): Promise<Invitation> {
      const run = await runner.open(clusterId, signal);
      const invitation = await required(run.platform, 'users').add(run, user);
      await security.refresh(clusterId);
      return invitation;
    },

    /** Resolves when the platform follows the new mode. */
    changeRegistration: (clusterId: string, mode: RegistrationMode, context: OperationContext) =>
      change(clusterId, {
        steps: (platform) => [required(platform, 'users').registrationStep(mode)],
        command: CHANGE_REGISTRATION,
        context,
      }),

    /** Opens the platform's public ports to the Internet. Before that, registers the administrator if there is none. */
    async openPorts(clusterId: string, context: OperationContext) {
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
  const name = parseUsername(username);
  const secret = parsePassword(password);
  if ('problem' in name) throw invalidInput(name.problem, 'logIn');
  if ('problem' in secret) throw invalidInput(secret.problem, 'logIn');
  return { username: name.value, password: secret.value };
}
