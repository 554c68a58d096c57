import type { OperatorParts } from '../operations/operatorParts';
import { refuseStoppedSetup } from '../operations/finishedSetup';
import type { ClusterSpec } from '../model/cluster/cluster';
import { GUIDE_STEPS } from '../model/cluster/guideSteps';
import { required } from '../model/cluster/abilities';
import { explained } from '../provision/explain';
import { findFirewall, opensPorts } from '../provision/firewall';
import { reopenPortsStep } from '../provision/firewallStep';
import { parsePassword, parseUsername, type RegistrationMode } from '../model/cluster/credentials';
import { invalidInput, type RetryCommand } from '../model/errors';
import type { OperationContext } from '../model/cluster/requests';
import type { Platform } from '../ports/platform';
import type { Step } from '../ports/step';
import type { Invitation, Login, UserRequest } from '../ports/admin';
import { orderSteps, remainingSteps } from './remainingSteps';
import { SecurityWatch } from './securityWatch';

/** The administrator of the platform, its users, and what protects the cluster. */
export type AdminOperations = ReturnType<typeof createAdminOperations>;

const CHANGE_REGISTRATION: RetryCommand = { title: 'Change Registration', remedy: 'refresh' };
const RESUME_SETUP: RetryCommand = { title: 'Resume Setup', remedy: 'resumeSetup' };

/** `rereadApps`: the apps can be read only with the administrator's login. */
export function createAdminOperations(parts: OperatorParts, rereadApps: (clusterId: string) => void) {
  const { deps, runner } = parts;
  const security = new SecurityWatch(parts);

  async function rereadUsers(clusterId: string): Promise<void> {
    rereadApps(clusterId);
    await security.refresh(clusterId);
  }

  const change = async (
    clusterId: string,
    {
      steps,
      command,
      context,
    }: { steps: (platform: Platform, spec: ClusterSpec) => Step[]; command: RetryCommand; context: OperationContext },
  ): Promise<void> => {
    await runner.run({
      clusterId,
      activity: 'working',
      context,
      needsQuorum: true,
      command,
      steps({ data }, platform) {
        refuseStoppedSetup(data);
        return steps(platform, data.spec);
      },
    });
    await Promise.all([rereadUsers(clusterId), deps.observer.refresh(clusterId)]);
  };

  return {
    /** Polls until the returned handle is disposed. The tree calls it while it is visible. */
    watch: () => security.watch(),
    /** As last seen by `watch`. Undefined: not yet. */
    seen: (clusterId: string) => security.seen(clusterId),
    dispose: () => security.dispose(),
    rereadUsers,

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

    /** Whether the public ports are open already. Rejects as `openPorts` would if an earlier step is missing. */
    async checkPorts(clusterId: string, signal: AbortSignal): Promise<boolean> {
      const run = await runner.open(clusterId, signal);
      refuseStoppedSetup(run.journal.data);
      const { installation, ports } = run.platform;
      if (installation !== undefined) await explained(run, installation.refuseEarly(run, 'openPorts'));
      const firewall = await findFirewall(run);
      return firewall !== undefined && opensPorts(firewall, ports.public);
    },

    /** Opens the platform's public ports to the Internet. Before that, registers the administrator if there is none, and closes registration. */
    openPorts: (clusterId: string, context: OperationContext) =>
      change(clusterId, {
        steps: (platform, spec) => [
          ...orderSteps(platform, 'openPorts'),
          ...(spec.stepByStep === true ? remainingSteps(spec, platform) : (platform.users?.adminSteps ?? [])),
          // A setup leaves a port alone that the user has restricted to some addresses.
          reopenPortsStep(platform.ports.public, platform.users),
        ],
        command: GUIDE_STEPS.openPorts,
        context,
      }),

    /** Does all steps that the user of a step-by-step setup has not taken yet. */
    finishSteps: (clusterId: string, context: OperationContext) =>
      change(clusterId, {
        steps: (platform, spec) => (spec.stepByStep === true ? remainingSteps(spec, platform) : []),
        command: RESUME_SETUP,
        context,
      }),
  };
}

function parseLogin({ username, password }: Login): Login {
  const name = parseUsername(username);
  const secret = parsePassword(password);
  if ('problem' in name) throw invalidInput(name.problem, 'logIn');
  if ('problem' in secret) throw invalidInput(secret.problem, 'logIn');
  return { username: name.value, password: secret.value };
}
