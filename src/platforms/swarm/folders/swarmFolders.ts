import type { SharedFolders } from '../../../core/ports/folders';
import { streamChange } from '../apps/agentApps';
import { callCluster, failedWith, streamCluster, decodeTo } from '../client';

export const swarmFolders: SharedFolders = {
  async add(run, { storage: given, ...request }) {
    const storage =
      given.kind === 'bucket' ? given : { kind: given.kind === 'volume' ? ('local' as const) : given.kind };
    const warnings: string[] = [];
    return {
      ...(await streamChange(run, 'addFolder', { ...request, storage }, (text) => warnings.push(text))),
      warnings,
    };
  },
  async remove(run, request) {
    await streamChange(run, 'removeFolder', request);
  },
  readStorage: (run) =>
    callCluster(run, 'folderStorage', {}).catch((error: unknown) => {
      // A folder needs new agents on all nodes.
      if (failedWith(error, 'oldAgents')) return { localApps: [], locations: [] };
      throw error;
    }),
  list: async (run, file) => (await callCluster(run, 'listFiles', file)).entries,
  async read(run, { write, ...file }) {
    await streamCluster(run, 'readFile', file, { onEvent: decodeTo(write) });
  },
  async write(run, { open, ...file }) {
    await streamCluster(run, 'writeFile', file, { open });
  },
  async change(run, file) {
    await streamCluster(run, 'changeFile', file);
  },
};
