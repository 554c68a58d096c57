/** What a deploy asks and says because of the checks. A check that fails never fails the deploy. */
import { describeLoss, isAboutData, withoutDismissed, type AppWarning } from '../model/checks';
import type { DeployContext } from '../ports/apps';
import type { PlatformRun } from '../ports/platform';

/** A cluster that does not answer must not make the deploy wait twice. */
const LOOK_MS = 10_000;

async function look(run: PlatformRun, app: string, moment: 'beforeDeploy' | 'afterDeploy'): Promise<AppWarning[]> {
  const { checks } = run.platform;
  if (checks === undefined) return [];
  const limit = run.provider.clock.deadline(LOOK_MS, run.signal);
  // Old agents lack the call.
  const warnings = await checks.look({ ...run, signal: limit.signal }, app, moment).catch(() => []);
  limit.dispose();
  return withoutDismissed(warnings);
}

/** Asks the user if the deploy would erase data. A program gets the warning that this resolves with. Rejects as a cancel if the user declines. */
export async function announceLoss(run: PlatformRun, app: string, context: DeployContext): Promise<string[]> {
  const data = (await look(run, app, 'beforeDeploy')).filter(isAboutData);
  if (data.length === 0) return [];
  if ((await context.mayErase?.(data)) === false) throw new DOMException('The deploy was cancelled.', 'AbortError');
  context.write(`Warning: ${describeLoss(data)}\n`);
  return context.mayErase === undefined ? [describeLoss(data)] : [];
}

export async function checkRelease(run: PlatformRun, app: string, context: DeployContext): Promise<AppWarning[]> {
  const warnings = await look(run, app, 'afterDeploy');
  for (const { text } of warnings) context.write(`Warning: ${text}\n`);
  return warnings;
}
