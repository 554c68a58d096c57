import type { Run, Step } from '../ports/step';
import { Stopwatch } from '../plan/stopwatch';
import { PRIVATE_SERVICES } from '../model/exposure';
import { BUILDER_PORT, HTTP_PORT, ROUTER_PORTS, SSH_PORT } from '../model/portNumbers';
import { probePorts, waitUntilClosed } from '../nodes/portProbe';
import { findFirewall, opensPorts } from './firewall';
import { countRouters, readPlatform } from '../../platforms/deis/units/platformState';

const PROPAGATION_MS = 60_000;
/** Docker's API, which Deis' own user data opened. Ours does not. */
const DOCKER_PORT = 2375;
const PRIVATE_PORTS = [DOCKER_PORT, ...PRIVATE_SERVICES.flatMap(({ ports }) => ports)];
/** Port 443 is left out: a router without a certificate may refuse it. */
const ANSWERING_PORTS = [HTTP_PORT, BUILDER_PORT];

export interface PortCheck {
  /**
   * Begins to check the private ports in the background, since a filtered port takes seconds to check. Call it when
   * etcd is up, whose ports are among them.
   */
  readonly start: (run: Run) => void;
  readonly step: Step;
}

/**
 * Checks from the Internet that private ports are closed and public ones answer. A failed check does not fail the
 * setup: it is logged and shown as the cluster's problem.
 */
export function createPortCheck(): PortCheck {
  let exposed: Promise<string[]> | undefined;
  return {
    start(run) {
      exposed ??= findExposed(run);
      exposed.catch(() => undefined); // The step awaits it and reports the error.
    },
    step: {
      id: 'outside',
      title: 'Check the open ports',

      observe: () => Promise.resolve(false),

      async apply(run) {
        const problems = [...(await (exposed ?? findExposed(run))), ...(await waitForAnswers(run))];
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

      verify: () => Promise.resolve(),
    },
  };
}

/** Finds private ports that answer. Checks again for a while, because a new firewall takes effect with a delay. */
async function findExposed(run: Run): Promise<string[]> {
  const stopwatch = new Stopwatch(run.provider.clock);
  for (;;) {
    const nodes = await probePorts(run, PRIVATE_PORTS, waitUntilClosed);
    const open = nodes.filter(({ ports }) => ports.length > 0);
    if (open.length === 0 || stopwatch.elapsedMs > PROPAGATION_MS) {
      return open.map(
        ({ name, ports }) => `${name} answers from the Internet on port ${ports.join(', ')}, which must be closed.`,
      );
    }
    await run.provider.clock.sleep(2_000, run.signal);
  }
}

/** Finds public ports that don't answer. Checks again for a while, because new rules take effect with a delay. */
async function waitForAnswers(run: Run): Promise<string[]> {
  const stopwatch = new Stopwatch(run.provider.clock);
  for (;;) {
    const silent = await findSilent(run);
    if (silent.length === 0 || stopwatch.elapsedMs > PROPAGATION_MS) {
      return silent;
    }
    run.report(silent[0] ?? '');
    await run.provider.clock.sleep(2_000, run.signal);
  }
}

async function findSilent(run: Run): Promise<string[]> {
  const firewall = await findFirewall(run);
  const areOpen = firewall !== undefined && opensPorts(firewall, ROUTER_PORTS);
  const hasBuilder = run.journal.data.builderProblem === undefined;
  const answering = ANSWERING_PORTS.filter((port) => port !== BUILDER_PORT || hasBuilder);
  const wanted = [SSH_PORT, ...(areOpen ? answering : [])];
  const open = await probePorts(run, wanted);
  // With fewer routers than nodes, some nodes have no web ports.
  const isAnySilent = open.some(({ ports }) => ports.length < wanted.length);
  const mustAnswer = areOpen && isAnySilent && (await hasFewerRouters(run)) ? [SSH_PORT] : wanted;
  return run.journal.data.nodes.flatMap(({ name }) => {
    const ports = open.find((candidate) => candidate.name === name)?.ports ?? [];
    const silent = mustAnswer.filter((port) => !ports.includes(port));
    return silent.length === 0 ? [] : [`${name} does not answer from the Internet on port ${silent.join(', ')}.`];
  });
}

/** The owner may have scaled the routers. While fleet does not answer, the spec counts. */
async function hasFewerRouters(run: Run): Promise<boolean> {
  const { spec, nodes } = run.journal.data;
  const platform = await readPlatform(run).catch(() => undefined);
  run.signal.throwIfAborted();
  return (platform === undefined ? spec.routerMeshSize : countRouters(platform.expected)) < nodes.length;
}
