import type { PlatformPorts } from '../../../core/model/cluster/exposure';
import type { PlatformSetup } from '../../../core/ports/platform';
import { inScope, record, type Run, type Step } from '../../../core/ports/step';
import { READY, readStage, waitForFirstBoot } from '../../../core/provision/firstBoot';
import { readFirstLogin } from '../../../core/ssh/keys/firstLogin';
import { holdsOnAll, withNode, onAnyNode } from '../../../core/ssh/nodes';
import { adoptDomain, domainOf } from '../../../core/ssh/readDomain';
import { PORTS } from '../../../protocol';
import { readStatus, callCluster, readStatusInQuorum } from '../client';
import { httpsStep } from '../https/httpsStep';
import { agentStep } from './agentStep';
import { joinStep, swarmStep } from './swarmStep';
import { renderSwarmUserData } from './userData';

/** A node without quorum may know an earlier one. */
export const readCurrentDomain = async (run: Run): Promise<string | undefined> =>
  (await onAnyNode(run, (node) => readStatusInQuorum(node, run.signal))).domain;

/** Sets the domain under which apps answer. Without `wanted`, one that the cluster has stays. */
export const domainStep = (wanted?: string): Step => ({
  id: 'configure',
  title: 'Set the domain',

  async observe(run) {
    const found = await readCurrentDomain(run);
    await adoptDomain(run, found);
    return found !== undefined && found === (wanted ?? found);
  },

  async apply(run) {
    const domain = wanted ?? domainOf(run);
    await callCluster(run, 'setClusterDomain', { domain });
    // Record the domain immediately, because a domain that is missing from the journal is assumed to be set by the owner.
    await record(run, { domain });
  },
});

export const SWARM_PORTS: PlatformPorts = {
  public: [PORTS.router, PORTS.https, PORTS.git],
  private: [
    { program: 'Swarm', ports: [PORTS.swarm, PORTS.gossip], isPlatform: false },
    { program: 'registry', ports: [PORTS.images], isPlatform: false },
    { program: 'agent', ports: [PORTS.peers], isPlatform: false },
  ],
  peer: PORTS.swarm,
};

const baseStep: Step = {
  id: 'base',
  title: 'Wait for the node setup',
  observe: (run) => holdsOnAll(run, async (node) => (await readStage(run, node)) === READY),
  apply: (run) => waitForFirstBoot(run),
};

const statusOf = (run: Run, name: string) => withNode(run, name, (node) => readStatus(node, run.signal));

export const swarmSetup: PlatformSetup = {
  userData: async (run) =>
    renderSwarmUserData({ ...(await readFirstLogin(run)), swapSizeMb: run.journal.data.spec.swapSizeMb }),
  form: () => [baseStep, agentStep, swarmStep],
  install: ({ httpsDirectory }) => [domainStep(), ...(httpsDirectory === undefined ? [] : [httpsStep(httpsDirectory)])],
  // A router without a certificate may refuse port 443.
  answeringPorts: () => Promise.resolve([PORTS.router, PORTS.git]),
  afterBoot: {
    votes: {
      id: 'manager',
      title: (name) => `Wait for the manager on ${name}`,
      holds: async (run, name) => (await statusOf(run, name)).hasQuorum,
    },
    withQuorum: [
      {
        id: 'parts',
        title: (name) => `Wait for the router and the registry on ${name}`,
        holds: async (run, name) => Object.values((await statusOf(run, name)).parts).every(Boolean),
      },
    ],
  },
};

/** From the first login to a new machine until it is a manager. */
export const joinSteps = (name: string): Step[] => [baseStep, agentStep, joinStep].map((step) => inScope([name], step));
