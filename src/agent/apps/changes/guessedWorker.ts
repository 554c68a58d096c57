/** A plan adds a framework's worker although no file declares it, so its command may be wrong. */
import { diagnose } from '../../../core/deploy/diagnosis/diagnose';
import type { ReleaseData } from '../../cluster/releaseRecord';
import type { AgentError } from '../../errors';
import { readPlannedApp } from '../releases/keptPlans';

/** Undefined unless the process type runs the command that the plan has guessed. */
export async function describeGuess(app: string, { build }: ReleaseData, type = ''): Promise<string | undefined> {
  if (type !== 'worker') return undefined;
  const command = (await readPlannedApp(app))?.guessedWorker;
  if (command === undefined || build?.commands[type] !== command) return undefined;
  return `The command "${command}" was a guess of the plan. If it is wrong, correct it under "Commands" in App Settings, and deploy again.`;
}

export const warnOfLeftOutWorker = (guess: string, { lines = [], diagnosis }: AgentError): string =>
  [
    'The app is released without its worker, which failed twice, so no background tasks run.',
    (diagnosis ?? diagnose(lines))?.cause ?? [],
    guess,
    'Then run Scale App to start the worker.',
  ]
    .flat()
    .join(' ');
