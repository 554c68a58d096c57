import { appCommand } from '../calls/frames';
import { confirm, tell } from '../dialogs';
import { withProgress } from '../progress';

export const stopReleaseCommand = appCommand(
  { verb: 'stop the release command of', confirms: 'Stopping a release command' },
  async ({ core, cluster, app }, call) => {
    const detail =
      'The command is killed, and nothing is released. PostgreSQL rolls back its open transaction and frees its locks. What it has already committed stays, so a migration without a transaction may be left half done.';
    if (
      call.by === 'user' &&
      !(await confirm(`Stop the release command of ${app} on ${cluster.name}?`, detail, 'Stop'))
    )
      return undefined;
    const { wasRunning } = await withProgress(`Stopping the release command of ${app}`, (context) =>
      core.ask(cluster.id, 'databases', 'stopReleaseCommand', { app }, context),
    );
    tell(call, wasRunning ? `The release command of ${app} is stopped.` : `No release command of ${app} is running.`);
    return call.by === 'program' ? { wasRunning } : undefined;
  },
);
