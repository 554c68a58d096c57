import type { Backups } from '../../../core/ports/backups';
import { streamCluster, type StreamOptions } from '../client';
import { swarmRestores } from './swarmRestores';

export const swarmBackups: Backups = {
  async setUp(run, bucket) {
    await streamCluster(run, 'setUpBackups', { bucket, cluster: run.clusterId });
  },
  list: async (run, bucket) => (await streamCluster(run, 'listBackups', { bucket })).backups,
  async dump(run, app, write) {
    const onEvent: StreamOptions['onEvent'] = (event) => {
      if (event.event === 'output') write(Buffer.from(event.text, 'base64'));
    };
    await streamCluster(run, 'dumpDatabase', { app }, { onEvent });
  },
  ...swarmRestores,
};
