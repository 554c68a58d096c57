import { type Run, type Step, unverified } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { setImages } from './imageSettings';
import { holdsOnAll, onEachNode } from '../../../core/ssh/nodes';
import { systemctl, isRunning } from '../../../core/ssh/systemctl';

const UNIT = 'deis-preseed';

/**
 * Makes every node pull the images of all components in the background, so that units start faster, also when they move
 * over from a dead node. No step depends on it: a unit whose image is missing pulls it when it starts.
 */
export const preseedStep: Step = {
  id: 'preseed',
  title: 'Start pulling the images',

  observe: (run) => holdsOnAll(run, (node) => hasStarted(run, node)),

  async apply(run) {
    // The nodes read the name of each image from etcd.
    await setImages(run);
    const outcomes = await onEachNode(run, async (node) => {
      if (!(await hasStarted(run, node))) {
        // Stays active until the next boot, which marks it as done.
        const command = systemctl.run(UNIT, '--remain-after-exit', '/run/deis/bin/preseed');
        const { exitCode, stderr } = await node.exec(command, { signal: run.signal });
        return exitCode === 0 ? undefined : stderr.trim();
      }
      return undefined;
    });
    for (const outcome of outcomes) {
      const problem = 'error' in outcome ? String(outcome.error) : outcome.value;
      if (problem !== undefined) {
        run.log.warn(`${run.clusterId}: ${outcome.name} can't pull images in advance: ${problem}`);
      }
    }
  },

  // A node that can't pull in advance is only logged.
  verify: unverified,
};

const hasStarted = (run: Run, node: NodeConnection): Promise<boolean> => isRunning(node, `${UNIT}.service`, run.signal);
