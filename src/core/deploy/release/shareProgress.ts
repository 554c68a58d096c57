import type { OperationContext } from '../../model/cluster/requests';

/** The part of the progress bar for the builds. */
const BUILDS = 0.7;

/** With several apps, each step names its app, and has that app's share of the bar. */
export function shareProgress(
  report: OperationContext['report'],
  app: string,
  apps: readonly string[],
): OperationContext['report'] {
  if (apps.length === 1) return report;
  const share = (from: number, size: number, fraction: number): number =>
    from + (apps.indexOf(app) * size + fraction - from) / apps.length;
  return (step, fraction = 0, progress) =>
    report(
      `${app}: ${step}`,
      fraction < BUILDS ? share(0, BUILDS, fraction) : share(BUILDS, 1 - BUILDS, fraction),
      progress,
    );
}
