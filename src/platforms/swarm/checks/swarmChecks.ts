import type { AppChecks } from '../../../core/ports/checks';
import { FILE_MARK } from '../../../protocol/checks';
import { callCluster, streamCluster, type Progress } from '../client';

export const swarmChecks: AppChecks = {
  check: async (run, app) => (await callCluster(run, 'checkApp', { app, moment: 'afterDeploy' })).warnings,

  async readData(run, app, receiver) {
    const onEvent = (event: Progress): void => {
      if (event.event === 'warning') receiver.warn(event.text);
      if (event.event !== 'output') return;
      if (event.text.startsWith(FILE_MARK)) receiver.begin(event.text.slice(FILE_MARK.length));
      else receiver.write(Buffer.from(event.text, 'base64'));
    };
    await streamCluster(run, 'copyData', { app }, { onEvent });
  },
};
