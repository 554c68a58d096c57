import assert from 'node:assert/strict';
import type { SeenRun } from '../../faults/cluster/jobRuns';
import { eventually } from '../rig/eventually';
import { startJobWitness } from '../rig/jobWitness';
import { nodesOf } from '../rig/nodes';
import { context, type OpenCluster } from '../rig/window';
import { SITE } from './apps';
import type { Observer } from './observer';

/** The job is due every minute, so an outage nearly always meets a run. */
const RUN_SECONDS = 50;

export interface JobObserver extends Observer {
  /** The command of the job. */
  readonly command: string;
  /** Keeps the current or next run going until it is killed. Gives the address of its node. */
  holdRun(): Promise<string>;
  /** Waits until that run has been killed, and gives the time of its last sign of life. */
  waitForEndOfHeld(): Promise<number>;
}

/** With `isThorough`, lost nodes stay away until the job has run without them, and the log of a run that was cut off is read. */
export async function observeJobRuns(cluster: OpenCluster, isThorough: boolean): Promise<JobObserver> {
  let held: SeenRun | undefined;
  const witness = await startJobWitness(await nodesOf(cluster.id), (run) => (run === held ? Infinity : RUN_SECONDS));
  const isGoingOn = ({ firstAt, lastAt }: SeenRun): boolean =>
    Date.now() - lastAt < 3_000 && lastAt - firstAt < RUN_SECONDS * 1_000;

  const assertLogHasCause = async (): Promise<void> =>
    assert.match(
      await cluster.operator.apps.readLogs(cluster.id, SITE, 100, context.signal),
      /lost contact with the cluster/,
    );

  return {
    promise: 'the job goes on, never runs twice for one due time, and never overlaps with itself',
    command: witness.command,

    holdRun: () =>
      eventually(() =>
        Promise.resolve((held = witness.runs().find(isGoingOn) ?? assert.fail('No job is running.')).node),
      ),

    async waitForEndOfHeld() {
      const run = held ?? assert.fail('No run is held.');
      await eventually(async () => assert.ok(Date.now() - run.lastAt > 10_000, 'The run goes on.'), 90_000).finally(
        () => (held = undefined),
      );
      return run.lastAt;
    },

    async during({ since, others, hasQuorum }) {
      const survivors = others.map(({ address }) => address);
      if (hasQuorum && isThorough) await witness.waitForRun(since, survivors);
      if (held !== undefined)
        assert.ok(held.lastAt - since > 20_000, 'The witness did not hear the node that was cut off.');
      witness.check();
    },

    async after({ kind, since }, t) {
      held = undefined;
      if (isThorough && kind === 'split') await eventually(assertLogHasCause, 120_000, 3_000);
      // A run that was claimed before the outage may have reached the witness a little later.
      await witness.waitForRun(since + 10_000);
      witness.check();
      t.diagnostic(`The job has run ${witness.runs().length} times so far.`);
    },

    atEnd: () => Promise.resolve(witness.check()),
  };
}
