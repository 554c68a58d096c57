import type { App } from '../../core/model/cluster/apps';
import { isAboutData, labelOfWarning, withoutDismissed } from '../../core/model/apps/checks';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { UnitHealth } from '../../core/model/cluster/units';
import { LINE_ICONS, PROBLEM_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';
import { appTarget } from '../target';
import { count } from '../words';

/** The first words in the row of the app, because a narrow sidebar cuts off the end. */
export const describeDataAtRisk = ({ warnings }: App): string[] =>
  withoutDismissed(warnings).some(isAboutData) ? ['data at risk'] : [];

/** For the row of the app: `2 warnings`. */
export function describeWarnings({ warnings }: App): string[] {
  const { length } = withoutDismissed(warnings);
  return length === 0 ? [] : [count(length, 'warning')];
}

/** Gives the app's icon the colour of a warning. */
export const healthsOfWarnings = (app: App): UnitHealth[] => describeWarnings(app).map(() => 'starting');

/** The dismissed warnings share one closed row, from which they can be brought back. */
export function warningRows(cluster: ClusterSnapshot, { id: app, warnings = [] }: App): Row[] {
  const id = `${cluster.id}/app/${app}/warnings`;
  const rowsOf = (isDismissed: boolean): Row[] =>
    warnings
      .filter((each) => (each.isDismissed ?? false) === isDismissed)
      .map((warning) => {
        const label = labelOfWarning(warning);
        const target = appTarget(cluster, { name: app, warning });
        const action = warning.at === undefined ? 'act on it' : 'see the log at that moment';
        const hint = isDismissed ? 'Click to bring it back.' : `Click to ${action}, or to dismiss it.`;
        return new Row({
          id: `${id}/${isDismissed}/${warning.kind}/${warning.subject}`,
          label,
          description: warning.subject,
          icon: isDismissed ? LINE_ICONS.dismissed : PROBLEM_ICON,
          context: 'appWarning',
          target,
          tooltip: tooltip(label, [], warning.text, hint),
          screenReaderText: isDismissed ? 'Dismissed warning' : 'Warning',
          // What is dismissed is a choice for the app, as its settings are.
          command: { command: 'deis.app.settings', title: 'Show Warning', arguments: [target] },
        });
      });
  const dismissed = rowsOf(true);
  if (dismissed.length === 0) return rowsOf(false);
  const label = count(dismissed.length, 'dismissed warning');
  const tip = 'They raise no alert, and no release asks about them.';
  return [
    ...rowsOf(false),
    new Row({ id, label, icon: LINE_ICONS.dismissed, tooltip: tip, children: () => dismissed }),
  ];
}
