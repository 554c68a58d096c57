import { baseOf } from '../bases/base';
import { SETTINGS_FILE, SWAPPINESS } from '../bases/shared/nodeFiles';
import { type Run, type Step, unverified } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { holdsOnAll, onEachNode, throwPermanentError } from '../../../core/ssh/nodes';
import { systemctl } from '../../../core/ssh/systemctl';
import { readLine } from '../../../core/ssh/command';
import { READY, readStage, waitForFirstBoot } from '../../../core/provision/firstBoot';

/** On CoreOS only the settings are checked. */
export const baseStep: Step = {
  id: 'base',
  title: 'Wait for the node setup',

  observe: (run) =>
    holdsOnAll(run, async (node) => (await readBaseStage(run, node)) === READY && (await hasSettings(run, node))),

  async apply(run) {
    await waitForFirstBoot(run, readBaseStage);
    throwPermanentError(await onEachNode(run, (node) => applySettings(run, node)));
  },

  // Settings that a node does not apply are only logged.
  verify: unverified,
};

const readBaseStage = async (run: Run, node: NodeConnection): Promise<string> =>
  baseOf(run.journal.data.spec.image).hasSetup ? await readStage(run, node) : READY;

const hasSettings = async (run: Run, node: NodeConnection): Promise<boolean> =>
  (await readLine(node, '/proc/sys/vm/swappiness', run.signal)) === SWAPPINESS;

/** On nodes of earlier versions, the services started before their settings were written. */
async function applySettings(run: Run, node: NodeConnection): Promise<void> {
  const { signal } = run;
  if (await hasSettings(run, node)) return;
  await node.exec(['sudo', 'sysctl', '-q', '-p', SETTINGS_FILE], { signal });
  await node.exec(systemctl.restartAndWait('systemd-journald.service'), { signal });
  if (!(await hasSettings(run, node))) {
    run.log.warn(`${run.clusterId}: ${node.endpoint.name} did not apply the settings in ${SETTINGS_FILE}`);
  }
}
