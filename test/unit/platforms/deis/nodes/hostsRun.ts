import type { PoweredHost, Simulation } from '../../../../../practice/src/ports';
import { quoteAll } from '../../../../../practice/src/programs/shell/quote';
import type { BareNode, NodesRun, Surroundings } from '../../../../nodesRun';
import { runOnNodes } from '../../../../nodesRun';

/** Runs the steps on nodes of the practice cloud. */
export const runOnHosts = (
  simulation: Simulation,
  hosts: readonly PoweredHost[],
  surroundings: Omit<Surroundings, 'clock'> = {},
): NodesRun => {
  const { timeline } = simulation;
  const nodes = hosts.map((host) => bare(simulation, host));
  return runOnNodes(() => nodes, {
    ...surroundings,
    clock: {
      now: () => timeline.now(),
      sleep: (ms, signal) => timeline.sleep(ms, signal),
      deadline: () => ({ signal: new AbortController().signal, hasPassed: false, dispose: () => undefined }),
    },
  });
};

const bare = (simulation: Simulation, host: PoweredHost): BareNode => ({
  name: host.name,
  publicAddress: host.publicAddress,
  privateAddress: host.privateAddress,
  get isUp() {
    return host.isUp;
  },
  exec: async (command, stdin) => {
    const { exitCode, stdout, stderr } = await host.run(quoteAll(command), { stdin });
    return { exitCode, signal: null, stdout, stderr };
  },
  request: async ({ target, method, path, body }) =>
    await simulation.fetch(host, {
      url: `http://127.0.0.1:${'port' in target ? target.port : 0}${path}`,
      method,
      headers: body === undefined ? {} : { 'content-type': body.contentType },
      body: body?.text ?? '',
    }),
});
