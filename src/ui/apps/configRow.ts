import * as vscode from 'vscode';
import { hasAbility } from '../../core/model/cluster/abilities';
import type { AppDetails } from '../../core/model/cluster/apps';
import { appOfDatabase, additionalNameOf, variableOf } from '../../core/model/data/databaseNames';
import { REDIS_VARIABLE } from '../../core/model/data/redis';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { Row } from '../rows/row';
import { appTarget } from '../target';
import { count, READING } from '../words';

export function configRow(cluster: ClusterSnapshot, app: string, details: AppDetails | undefined): Row {
  const names = details?.configNames ?? [];
  const provided = [...providedVariables(cluster, app)].filter(([name]) => !names.includes(name));
  const total = names.length + provided.length;
  const summary = total === 0 ? 'empty' : count(total, 'variable');
  const children = (): Row[] => [
    ...provided.map(([name, meaning]) => providedRow(cluster, app, name, meaning)),
    ...names.map((name) => configNameRow(cluster, app, name, details?.emptyNames?.includes(name) === true)),
  ];
  return new Row({
    id: `${cluster.id}/app/${app}/config`,
    label: 'Configuration',
    description: details === undefined ? READING : summary,
    icon: new vscode.ThemeIcon('settings-gear'),
    context: 'appConfig',
    target: appTarget(cluster, { name: app }),
    tooltip: 'The environment variables of the app. The values are not shown.',
    ...(total > 0 && { children }),
  });
}

function configNameRow(cluster: ClusterSnapshot, app: string, name: string, isEmpty: boolean): Row {
  const target = appTarget(cluster, { name: app, configName: name });
  return new Row({
    id: `${cluster.id}/app/${app}/config/${name}`,
    label: name,
    description: isEmpty ? 'empty' : '••••••',
    icon: new vscode.ThemeIcon('symbol-variable'),
    context: 'appConfigName',
    target,
    tooltip: 'Click to change or remove the variable.',
    ...(!isEmpty && { screenReaderText: 'Value hidden' }),
    command: { command: 'deis.app.setConfig', title: 'Set App Configuration', arguments: [target] },
  });
}

/** The variables that the cluster gives the app, each with its meaning. */
function providedVariables(cluster: ClusterSnapshot, app: string): Map<string, string> {
  const variables = new Map<string, string>();
  for (const { app: id, state } of cluster.database?.databases ?? []) {
    if (appOfDatabase(id) === app && state === 'attached')
      variables.set(variableOf(additionalNameOf(id)), "The address and login of the app's database.");
  }
  if (cluster.redis?.some((redis) => redis.app === app && redis.state === 'attached') === true)
    variables.set(REDIS_VARIABLE, "The address and login of the app's Redis.");
  // Deis V1 sets no PORT for an app with a Dockerfile.
  if (hasAbility(cluster, 'appSettings')) variables.set('PORT', 'The port on which the web processes must listen.');
  return variables;
}

const providedRow = (cluster: ClusterSnapshot, app: string, name: string, meaning: string): Row =>
  new Row({
    id: `${cluster.id}/app/${app}/provided/${name}`,
    label: name,
    description: 'automatic',
    icon: new vscode.ThemeIcon('symbol-constant'),
    tooltip: `${meaning} The cluster sets this variable.`,
  });
