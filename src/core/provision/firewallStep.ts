import type { Firewall, FirewallRule } from '../model/machines/cloud';
import { ClusterError, invalidInput, notFound } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { listPorts } from '../model/network';
import { tryAgain } from '../steps/tryAgain';
import type { Users } from '../ports/admin';
import { partOf } from '../ports/cloud';
import type { Run, Step } from '../ports/step';
import { effect } from './account';
import {
  closeFirewallGaps,
  findFirewall,
  findFirewallGaps,
  hasOpenedPorts,
  missingInternetRules,
  missingPublicRules,
  OPEN_PORTS,
  refuseOpenMachine,
  rememberOpenedPorts,
} from './firewall';

/** Makes sure that a firewall covers the cluster. Users may change its rules. */
export const firewallStep: Step = {
  id: 'firewall',
  title: 'Create the cloud firewall',
  needs: 'firewalls',

  async observe(run) {
    if (willCreateMachine(run.journal.data)) {
      await refuseOpenMachine(run);
    }
    return (await findFirewallGaps(run)).length === 0;
  },

  apply: closeFirewallGaps,

  noEffect: (run) =>
    new ClusterError(`The API accepted the cloud firewall, but it does not cover the cluster. ${tryAgain(run)}`, {
      code: 'badReply',
      remedy: 'tryAgain',
    }),
};

const willCreateMachine = ({ nodes, nodeChange }: Readonly<Journal>): boolean =>
  nodes.some(({ instanceId }) => instanceId === undefined || instanceId === nodeChange?.leaving?.instanceId);

type FindMissing = (firewall: Firewall, ports: readonly number[]) => FirewallRule[];

/** Absent: the platform has no accounts. */
type Accounts = Pick<Users, 'closeRegistration'> | undefined;

const openPorts = (ports: readonly number[], users: Accounts, findMissing: FindMissing): Step => ({
  id: OPEN_PORTS,
  needs: 'firewalls',
  title: `Open ${listPorts(ports)}`,

  observe: async (run) => hasOpenedPorts(run.journal.data) || (await arePortsOpen(run, findMissing)),

  async apply(run) {
    const firewall = await findFirewall(run);
    if (firewall === undefined) {
      throw notFound(
        'The cloud firewall of the cluster was deleted. Run Resume Setup to create it again.',
        'resumeSetup',
      );
    }
    // Checked here, because the user may have opened registration since an earlier step closed it.
    await users?.closeRegistration(run);
    const rules = findMissing(firewall, ports);
    await effect(run, (signal) => partOf(run.provider, 'firewalls').addFirewallRules(firewall.id, rules, signal));
  },

  async verify(run) {
    if (!(await arePortsOpen(run, findMissing))) {
      throw new ClusterError(
        `The API accepted the firewall rules for ${listPorts(ports)} but did not add them. ${tryAgain(run)}`,
        { code: 'badReply', remedy: 'tryAgain' },
      );
    }
  },
});

/** Runs after the administrator was registered: the first user to register becomes the administrator. */
export const openPortsStep = (ports: readonly number[], users: Accounts): Step =>
  openPorts(ports, users, missingPublicRules);

/** The same when the user asks for it, which may be after the user has closed the ports or restricted them to some addresses. */
export const reopenPortsStep = (ports: readonly number[], users: Accounts): Step => ({
  ...openPorts(ports, users, missingInternetRules),
  id: 'reopenPorts',

  async observe(run) {
    if ((await findFirewall(run)) === undefined && (await findFirewallGaps(run)).length === 0) {
      throw invalidInput(
        `Your own cloud firewall protects this cluster. Open ${listPorts(ports)} there, in the control panel.`,
        'refresh',
      );
    }
    return await arePortsOpen(run, missingInternetRules);
  },
});

async function arePortsOpen(run: Run, findMissing: FindMissing): Promise<boolean> {
  const firewall = await findFirewall(run);
  // When only the user's own firewall covers the cluster, the user opens the ports.
  const areOpen =
    firewall === undefined
      ? (await findFirewallGaps(run)).length === 0
      : findMissing(firewall, run.platform.ports.public).length === 0;
  if (areOpen) {
    await rememberOpenedPorts(run);
  }
  return areOpen;
}
