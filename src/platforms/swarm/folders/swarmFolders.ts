import type { SharedFolders } from '../../../core/ports/folders';
import type { Run } from '../../../core/ports/step';
import type { Input } from '../../../protocol';
import { callCluster, failedWith, routeStream, runStream, streamCluster, type Progress } from '../client';
import { runChange } from '../apps/agentApps';

function changeFolder<Name extends 'addFolder' | 'removeFolder'>(
  run: Run,
  name: Name,
  input: Input<Name>,
  warnings: string[] = [],
) {
  const onEvent = (event: Progress): void => {
    if (event.event === 'step') run.report(event.text);
    if (event.event === 'warning') warnings.push(event.text);
  };
  return routeStream(run, name, (node) => runChange(run, onEvent, (options) => runStream(node, name, input, options)));
}

export const swarmFolders: SharedFolders = {
  async add(run, request) {
    const warnings: string[] = [];
    return { ...(await changeFolder(run, 'addFolder', request, warnings)), warnings };
  },
  async remove(run, request) {
    await changeFolder(run, 'removeFolder', request);
  },
  readStorage: (run) =>
    callCluster(run, 'folderStorage', {}).catch((error: unknown) => {
      // A folder needs new agents on all nodes.
      if (failedWith(error, 'oldAgents')) return { localApps: [], locations: [] };
      throw error;
    }),
  list: async (run, file) => (await callCluster(run, 'listFiles', file)).entries,
  async read(run, { write, ...file }) {
    const onEvent = (event: Progress): void => {
      if (event.event === 'output') write(Buffer.from(event.text, 'base64'));
    };
    await streamCluster(run, 'readFile', file, { onEvent });
  },
  async write(run, { open, ...file }) {
    await streamCluster(run, 'writeFile', file, { open });
  },
  async change(run, file) {
    await streamCluster(run, 'changeFile', file);
  },
};
