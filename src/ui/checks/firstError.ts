/** Tells the window that has deployed about the first call that is refused, or the first path that fails. The user is in the browser then, and the tree may be hidden. */
import type { Deployed } from '../../core/deploy/deployOperations';
import { hasAbility } from '../../core/model/cluster/abilities';
import { FAILING_PATH, REFUSED_CALL, withoutDismissed } from '../../core/model/apps/checks';
import { MINUTE } from '../../core/model/measures';
import type { FoundApp } from '../calls/findApp';
import type { Services } from '../calls/services';
import { reportError } from '../reportError';
import { showAppWarning } from './showWarning';

const WATCH_MS = 15 * MINUTE;

/** By cluster and app: ends the watch of its last deploy. */
const stops = new Map<string, () => void>();

/** A deploy gets one notification, however many apps and paths fail. */
export function watchForFirstError(
  { operator, log }: Services,
  { core, cluster }: Omit<FoundApp, 'app'>,
  results: readonly Deployed[],
): void {
  for (const { app } of results) stops.get(`${cluster.id}/${app}`)?.();
  const names = results.map(({ app }) => app);
  // The deploy itself has reported an app whose home page fails.
  const answering = results.filter(({ isAnswering }) => isAnswering).map(({ app }) => app);
  if (names.length === 0 || !hasAbility(cluster, 'checks')) return;

  const start = Date.now();
  const subscription = operator.onDidChangeWatched(() => {
    const { apps = [], seenAt = 0 } = core.apps.appsOf(cluster.id) ?? {};
    // An older list has the warnings of the previous release.
    if (seenAt < start) return;
    for (const { id: app, warnings } of apps.filter(({ id }) => names.includes(id))) {
      const find = (wanted: string) => withoutDismissed(warnings).find(({ kind }) => kind === wanted);
      const warning = find(REFUSED_CALL) ?? (answering.includes(app) ? find(FAILING_PATH) : undefined);
      if (warning === undefined) continue;
      stop();
      showAppWarning({ core, cluster, app }, warning, 'notification').catch((error: unknown) =>
        reportError(error, log),
      );
      return;
    }
  });
  const timer = setTimeout(stop, WATCH_MS).unref();
  function stop(): void {
    clearTimeout(timer);
    subscription.dispose();
    for (const app of names) stops.delete(`${cluster.id}/${app}`);
  }
  for (const app of names) stops.set(`${cluster.id}/${app}`, stop);
}
