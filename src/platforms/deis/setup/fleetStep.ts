import { describeFullDisk } from '../../../core/ssh/freeDisk';
import { nodesInScope, withNode } from '../../../core/ssh/nodes';
import { waitForNone } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { Run, Step } from '../../../core/ports/step';
import { listMachines } from '../clients/anyNode';

/** fleet may need another minute after etcd is back, because it doubles the pauses between its attempts. */
const TIMEOUT_MS = 5 * 60_000;

/** Waits until fleet lists every node as a machine. */
export const fleetStep: Step = {
  id: 'fleet',
  title: 'Wait for the fleet machines',

  observe: async (run) => (await missingMachines(run)).length === 0,

  apply: (run) =>
    waitForNone(run, () => missingMachines(run), {
      timeoutMs: TIMEOUT_MS,
      onTimeout: async (missing, error) => ({
        message: `fleet did not list ${missing.join(', ') || 'any machine'} within 5 minutes${
          error instanceof Error ? `: ${error.message}` : '.'
        } ${await describeFullDisks(run, missing)}${tryAgain(run)}`,
      }),
    }),
};

async function describeFullDisks(run: Run, names: readonly string[]): Promise<string> {
  const all = names.map((name) => withNode(run, name, describeFullDisk).catch(() => ''));
  return (await Promise.all(all)).join('');
}

async function missingMachines(run: Run): Promise<string[]> {
  const machines = await listMachines(run);
  const addresses = new Set(machines.map(({ primaryIp }) => primaryIp));
  const nodes = nodesInScope(run);
  const missing = nodes.filter(({ privateAddress }) => !addresses.has(privateAddress ?? '')).map(({ name }) => name);
  run.report(`${nodes.length - missing.length} of ${nodes.length} nodes have joined fleet`);
  return missing;
}
