import type { OperatorParts } from '../operations/operatorParts';
import { alertSettingsProblem, type AlertSettings } from '../model/cluster/alerts';
import { refuse } from '../model/apps/appRules';
import type { OperationContext } from '../model/cluster/requests';

/** The addresses of the webhook and the heartbeat are stored only in the cluster, and can't be read back. */
export type AlertOperations = ReturnType<typeof createAlertOperations>;

export function createAlertOperations(parts: OperatorParts) {
  const { deps, runner } = parts;
  return {
    async setUp(id: string, settings: AlertSettings, context: OperationContext) {
      refuse(alertSettingsProblem(settings));
      await runner
        .use(id, 'alerts', context, (alerts, run) => alerts.setUp(run, parts.snapshotOf(id).name, settings))
        .finally(() => deps.observer.refresh(id));
    },
  };
}
