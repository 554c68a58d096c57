import { ClusterError } from '../model/errors';
import { excerpt } from '../parse/reply';
import { tryAgain } from '../steps/tryAgain';
import type { Step } from '../ports/step';

const MAX_LINE = 80;

/** Builds the image of the nodes, which all clusters on this computer share. */
export const nodeImageStep: Step = {
  id: 'nodeImage',
  title: 'Build the image of the nodes',
  needs: 'computer',

  observe: async ({ provider, signal }) => (await provider.computer?.image.isBuilt(signal)) === true,

  async apply(run) {
    let complaint: string | undefined;
    const built = run.provider.computer?.image.build({
      signal: run.signal,
      onLine(line) {
        run.log.debug(`${run.clusterId}: ${line}`);
        // BuildKit begins a line with its step and time: "#6 12.3 Unpacking haproxy".
        const text = line.replace(/^#\d+ [\d.]+ |^#\d+ /, '').trim();
        if (text !== '') run.report(text.slice(0, MAX_LINE));
        if (/^(E|W): /.test(text)) complaint ??= text.slice(3);
      },
    });
    // Docker's last lines show the Dockerfile, not the reason.
    await built?.catch((error: unknown) => {
      if (complaint === undefined || !ClusterError.is(error, 'cloudRefused')) throw error;
      throw new ClusterError(
        `The image of the nodes could not be built. apt says ${excerpt(complaint, 300)}. Check Docker's network and free disk space. ${tryAgain(run)}`,
        { code: 'cloudRefused', remedy: 'tryAgain', cause: error },
      );
    });
  },
};
