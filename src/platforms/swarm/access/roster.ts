import { ClusterError } from '../../../core/model/errors';
import type { RosterStore } from '../../../core/ports/access';
import type { Run } from '../../../core/ports/step';
import { isTransient } from '../../../core/steps/retry';
import { withNode } from '../../../core/ssh/nodes';
import type { Input, Result } from '../../../protocol';
import type { ROSTER_CALLS } from '../../../protocol/access';
import { callAgent, failedWith } from '../client';

/** A node that takes longer counts as not answering. */
const READ_MS = 10_000;

interface Answer {
  readonly name: string;
  readonly view: Result<'readRoster'>;
}

const OF_OLD_AGENT = { isSupported: false, isCurrent: false, members: [], keys: [] };

/** The first answer from a node with quorum, or else the newest one. */
async function ask(run: Run): Promise<Answer> {
  const deadline = run.provider.clock.deadline(READ_MS, run.signal);
  const { signal } = deadline;
  const answers: Answer[] = [];
  const errors: ClusterError[] = [];
  // A cluster that has a roster may still get back a lost node with an old agent.
  const mayBeOld = (run.journal.data.agreed?.revision ?? 0) === 0;
  // Slower logins are not cancelled, because sshd blocks an address that often leaves before it has logged in.
  await new Promise<void>((resolve) => {
    const asking = run.journal.data.nodes.map(async ({ name }) => {
      try {
        const view = await withNode({ ...run, signal }, name, (node) => callAgent(node, 'readRoster', {}, signal));
        answers.push({ name, view });
        if (view.isCurrent) resolve();
      } catch (error) {
        if (failedWith(error, 'oldAgents')) {
          answers.push({ name, view: OF_OLD_AGENT });
          if (mayBeOld) resolve();
        } else if (ClusterError.is(error)) errors.push(error);
      }
    });
    void Promise.all(asking).then(() => {
      resolve();
      deadline.dispose();
    });
  });
  run.signal.throwIfAborted();
  const rank = ({ view }: Answer): number => (view.isCurrent ? Number.MAX_VALUE : (view.roster?.revision ?? 0));
  const [best] = answers.sort((a, b) => rank(b) - rank(a));
  if (best !== undefined) return best;
  throw (
    errors.find(isTransient) ??
    (deadline.hasPassed ? undefined : errors[0]) ??
    new ClusterError('No node answers on SSH. Check the nodes, then try again.', { code: 'sshUnreachable' })
  );
}

async function write<Name extends keyof typeof ROSTER_CALLS>(
  run: Run,
  name: Name,
  input: Input<Name>,
): Promise<Result<Name>> {
  return await withNode(run, (await ask(run)).name, (node) => callAgent(node, name, input, run.signal));
}

export const swarmRoster: RosterStore = {
  async read(run) {
    const { view } = await ask(run);
    return view.isSupported ? view : undefined;
  },
  store: (run, roster, leaseId) => write(run, 'storeRoster', { roster, leaseId }),
  takeLease: (run, id, work) => write(run, 'takeLease', { id, work }),
  renewLease: (run, id) => write(run, 'renewLease', { id }),
  endLease: (run, id) => write(run, 'endLease', { id }),
  addKey: async (run, key) => (await write(run, 'addAccessKey', key)).keys,
  revokeKey: async (run, fingerprint, by) => (await write(run, 'revokeAccessKey', { fingerprint, by })).keys,
  readAppliedKeys: async (node, signal) => (await callAgent(node, 'readRoster', {}, signal)).appliedKeys,
};
