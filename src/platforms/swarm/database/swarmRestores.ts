import type { Restores } from '../../../core/ports/restores';
import { streamCluster } from '../client';

export const swarmRestores: Restores = {
  restore: async (run, app, source) =>
    (await streamCluster(run, 'restoreDatabase', { app, source }, source.kind === 'file' ? { open: source.open } : {}))
      .notes,
};
