import { ClusterError } from '../model/errors';
import { joinNames } from '../model/format';
import type { OperatorParts } from '../operations/operatorParts';
import type { PlatformApps } from '../ports/apps';
import type { Run } from '../ports/step';
import { createAppAddresses } from './appAddresses';

/** The operations on apps that only read, and that a deploy needs with parts of its own. */
export function createAppReads(parts: OperatorParts) {
  async function read<T>(
    id: string,
    signal: AbortSignal,
    ask: (apps: PlatformApps, run: Run) => Promise<T>,
  ): Promise<T> {
    const run = await parts.runner.open(id, signal);
    const { apps } = run.platform;
    return await (apps.whenReady?.(run, () => ask(apps, run)) ?? ask(apps, run));
  }
  const list = (id: string, signal: AbortSignal) => read(id, signal, (apps, run) => apps.list(run));

  /** A platform may answer for a missing app as for a missing domain or release of it. */
  const explain =
    (id: string, app: string, signal: AbortSignal) =>
    async (cause: unknown): Promise<never> => {
      if (!ClusterError.is(cause, 'notFound')) throw cause;
      const names = (await list(id, signal)).map((one) => one.id);
      if (names.includes(app)) throw cause;
      const hint = names.length === 0 ? 'There are no apps yet.' : `Its apps: ${joinNames(names)}.`;
      throw new ClusterError(`The cluster has no app "${app}". ${hint}`, {
        code: 'notFound',
        remedy: 'refresh',
        cause,
      });
    };

  return {
    read,
    explain,
    list,
    addresses: createAppAddresses(parts),
    readDetails: (id: string, app: string, signal: AbortSignal) =>
      read(id, signal, (apps, run) => apps.readDetails(run, app)).catch(explain(id, app, signal)),
  };
}
