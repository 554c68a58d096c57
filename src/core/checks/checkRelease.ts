import { APP_CHECK_MS, withoutDismissed, type AppWarning } from '../model/apps/checks';
import type { DeployContext } from '../ports/apps';
import type { PlatformRun } from '../ports/platform';

/** What the nodes see a new release do wrong. A check that fails never fails the deploy. */
export async function checkRelease(run: PlatformRun, app: string, context: DeployContext): Promise<AppWarning[]> {
  const { checks } = run.platform;
  if (checks === undefined) return [];
  const limit = run.provider.clock.deadline(APP_CHECK_MS, run.signal);
  const found = await checks.check({ ...run, signal: limit.signal }, app).catch(() => []);
  limit.dispose();
  const warnings = withoutDismissed(found);
  for (const { text } of warnings) context.write(`Warning: ${text}\n`);
  return warnings;
}
