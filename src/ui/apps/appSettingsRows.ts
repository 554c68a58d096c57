import * as vscode from 'vscode';
import type { App, AppDetails } from '../../core/model/cluster/apps';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { describeCallers } from '../calls/allowedCallers';
import { describeAppSettings, type DescribedSetting } from './describeAppSettings';
import { describeModes, type DescribedMode } from './describeModes';
import { appTarget } from '../target';
import { FACT_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';

/** The Settings row of an app. There is none until they are read, or if the platform has no settings. */
export function appSettingsRows(
  cluster: ClusterSnapshot,
  { id: app, publicPaths, modes }: App,
  { settings, callers }: Pick<AppDetails, 'settings' | 'callers'> = {},
): Row[] {
  if (settings === undefined) return [];
  const described = [...describeModes(modes), ...describeAppSettings(settings, publicPaths), describeCallers(callers)];
  const changed = described.filter(({ isDefault }) => !isDefault).length;
  return [
    new Row({
      id: `${cluster.id}/app/${app}/settings`,
      label: 'Settings',
      description: changed === 0 ? 'defaults' : `${changed} changed`,
      icon: new vscode.ThemeIcon('settings'),
      context: 'appSettings',
      target: appTarget(cluster, { name: app }),
      tooltip: 'How the app is built, checked and served.',
      children: () => described.map((setting) => settingRow(cluster, app, setting)),
    }),
  ];
}

function settingRow(
  cluster: ClusterSnapshot,
  app: string,
  setting: DescribedSetting | DescribedMode | ReturnType<typeof describeCallers>,
): Row {
  const { name, label, description, detail, isDefault } = setting;
  const target = appTarget(cluster, { name: app, setting: name });
  return new Row({
    id: `${cluster.id}/app/${app}/settings/${name}`,
    label,
    description,
    icon: isDefault ? FACT_ICON : new vscode.ThemeIcon('check'),
    context: 'appSettings',
    target,
    tooltip: tooltip(`${label}: ${description}`, [], detail, 'Click to change the setting.'),
    command: { command: 'deis.app.settings', title: 'App Settings', arguments: [target] },
  });
}
