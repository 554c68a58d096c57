import type { Backups } from '../../../core/ports/backups';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { withNode } from '../../../core/ssh/nodes';
import { callCluster, routeStream, runStream, streamCluster, decodeTo, onOutput } from '../client';
import { swarmRestores } from '../restore/swarmRestores';

export const swarmBackups: Backups = {
  async setUp(run, bucket) {
    await streamCluster(run, 'setUpBackups', { bucket, cluster: run.clusterId, includesApps: true });
  },
  async dump(run, app, write) {
    await streamCluster(run, 'dumpDatabase', { app }, { onEvent: decodeTo(write) });
  },
  async readStored(run, backup, write) {
    await streamCluster(run, 'downloadBackup', backup, { onEvent: decodeTo(write) });
  },
  async testRestore(run) {
    const { address } = await callCluster(run, 'findRestoreTester', {});
    const tester = run.journal.data.nodes.find(({ privateAddress }) => privateAddress === address);
    const options = { signal: run.signal, onEvent: onOutput((text) => run.report(text)) };
    const send = (node: NodeConnection) => runStream(node, 'testRestore', {}, options);
    const { tests } = await routeStream(run, 'testRestore', (node) =>
      tester === undefined ? send(node) : withNode(run, tester.name, send),
    );
    return tests;
  },
  readPassphrase: (run) => callCluster(run, 'backupPassphrase', {}),
  ...swarmRestores,
};
