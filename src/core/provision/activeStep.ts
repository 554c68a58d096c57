import type { Machine } from '../model/machines/cloud';
import type { ClusterSpec } from '../model/cluster/cluster';
import { timedOut } from '../model/errors';
import { machineWord, billedNote } from '../model/machines/providers';
import { nodesInScope } from '../ssh/nodes';
import { waitForNone, WHILE_BOOTING } from '../steps/poll';
import type { Run, Step } from '../ports/step';
import { findMachines } from './machines';
import { noticeLostQuorum } from './explain';

const TIMEOUT_MS = 10 * 60_000;

/** Waits until every machine is active and has a public and a private address, which a new machine lacks. */
export const activeStep = (spec: ClusterSpec): Step => ({
  id: 'active',
  title: `Wait for the ${machineWord(spec)}s`,

  observe: async (run) => (await findInactive(run)).length === 0,

  apply: (run) =>
    waitForNone(
      run,
      noticeLostQuorum(run, () => findInactive(run)),
      {
        ...WHILE_BOOTING,
        timeoutMs: TIMEOUT_MS,
        async onTimeout() {
          const names = await findInactive(run);
          const advice = `Run Resume Setup to keep waiting, or Destroy Cluster${billedNote(run.journal.data.spec)}.`;
          return names.length === 0
            ? undefined
            : {
                message: `${names.join(', ')} did not become active within 10 minutes. ${advice}`,
                remedy: 'resumeSetup',
              };
        },
      },
    ),
});

async function findInactive(run: Run): Promise<string[]> {
  const found = await findMachines(run);
  const names = nodesInScope(run).map(({ name }) => name);
  const isReady = (machine: Machine | undefined): boolean =>
    machine?.status === 'active' && machine.publicAddress !== undefined && machine.privateAddress !== undefined;
  const waiting = names.filter((name) => !isReady(found.get(name)));
  const off = waiting.filter((name) => ['off', 'archive'].includes(found.get(name)?.status ?? ''));
  if (off.length > 0) {
    throw timedOut(
      `${off.join(', ')} ${off.length === 1 ? 'is' : 'are'} powered off. Power on every node, then run Resume Setup.`,
      'powerOnNode',
    );
  }
  run.report(`${names.length - waiting.length} of ${names.length} are active`);
  return waiting;
}
