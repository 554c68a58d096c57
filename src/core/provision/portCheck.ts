import { SSH_PORT } from '../model/network';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { offers } from '../ports/cloud';
import type { PlatformSetup } from '../ports/platform';
import { unverified, type Run, type Step } from '../ports/step';
import { probePorts, waitUntilClosed } from '../ssh/portProbe';
import { Stopwatch } from '../steps/stopwatch';
import { findFirewall, opensPorts } from './firewall';

const PROPAGATION_MS = 60_000;
/** Docker's API without TLS. No user data of ours opens it. */
const DOCKER_PORT = 2375;

export interface PortCheck {
  /**
   * Starts checking the private ports in the background, because a filtered port takes seconds. Call it once the cluster has formed,
   * so that the members' peer port is in use.
   */
  readonly start: (run: Run) => void;
  readonly step: Step;
}

/**
 * Checks from the Internet that private ports are closed and public ones answer. A failed check does not fail the
 * setup: it is logged and shown as the cluster's problem.
 */
export function createPortCheck(setup: PlatformSetup): PortCheck {
  let exposed: Promise<string[]> | undefined;
  return {
    start(run) {
      if (!offers(run.provider.cloud, 'firewalls')) return;
      exposed ??= findExposed(run);
      exposed.catch(() => undefined); // The step awaits it and reports the error.
    },
    step: {
      id: 'outside',
      title: 'Check the open ports',
      needs: 'firewalls',

      observe: () => Promise.resolve(false),

      async apply(run) {
        const problems = [...(await (exposed ?? findExposed(run))), ...(await waitForAnswers(run, setup))];
        exposed = undefined;
        await run.journal.change((journal) => {
          delete journal.problem;
          if (problems.length > 0) {
            journal.problem = `${problems.join(' ')} Check the cloud firewall of the cluster.`;
          }
        });
        for (const problem of problems) {
          run.log.warn(`${run.clusterId}: ${problem}`);
        }
      },

      verify: unverified, // A failed check is the cluster's problem, not the setup's.
    },
  };
}

/** Checks again for a while, because a new firewall or rule takes effect with a delay. */
async function findLasting(run: Run, find: () => Promise<string[]>, report?: Run['report']): Promise<string[]> {
  const stopwatch = new Stopwatch(run.provider.clock);
  for (;;) {
    const problems = await find();
    if (problems[0] === undefined || stopwatch.elapsedMs > PROPAGATION_MS) return problems;
    report?.(problems[0]);
    await run.provider.clock.sleep(2_000, run.signal);
  }
}

const findExposed = (run: Run): Promise<string[]> =>
  findLasting(run, async () => {
    const privatePorts = [DOCKER_PORT, ...run.platform.ports.private.flatMap(({ ports }) => ports)];
    return (await probePorts(run, privatePorts, waitUntilClosed))
      .filter(({ ports }) => ports.length > 0)
      .map(({ name, ports }) => `${name} answers from the Internet on port ${ports.join(', ')}, which must be closed.`);
  });

const waitForAnswers = (run: Run, setup: PlatformSetup): Promise<string[]> =>
  findLasting(
    run,
    () => findSilent(run, setup),
    (problem) => run.report(problem),
  );

async function findSilent(run: Run, setup: PlatformSetup): Promise<string[]> {
  const firewall = await findFirewall(run);
  const areOpen = firewall !== undefined && opensPorts(firewall, run.platform.ports.public);
  const wanted = [SSH_PORT, ...(areOpen ? await setup.answeringPorts(run) : [])];
  return (await probePorts(run, wanted)).flatMap(({ name, ports }) => {
    const silent = wanted.filter((port) => !ports.includes(port));
    return silent.length === 0 ? [] : [`${name} does not answer from the Internet on port ${silent.join(', ')}.`];
  });
}

const CONNECT_MS = 5_000;

/** Whether a node that is up accepts a connection from this computer. */
export function isPortOpen(run: Run, { nodes }: ClusterSnapshot, port: number): Promise<boolean> {
  const addresses = nodes.flatMap(({ state, publicAddress }) => (state === 'ready' ? (publicAddress ?? []) : []));
  return acceptsConnection(run, addresses, port);
}

/** The same for any of these addresses. */
export async function acceptsConnection(run: Run, addresses: readonly string[], port: number): Promise<boolean> {
  const { computer, clock, dialer } = run.provider;
  if (computer !== undefined) return true;
  const deadline = clock.deadline(CONNECT_MS, run.signal);
  const tries = addresses.map(async (address) => (await dialer.connect(address, port, deadline.signal)).destroy());
  try {
    return (await Promise.allSettled(tries)).some(({ status }) => status === 'fulfilled');
  } finally {
    deadline.dispose();
  }
}
