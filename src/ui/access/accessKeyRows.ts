import * as vscode from 'vscode';
import type { ListedKey } from '../../core/model/cluster/access';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { Target } from '../target';
import { count, describeAccessKey } from '../words';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';

/** The keys that may log in to the nodes. None if the cluster has no such list. */
export function accessKeysRows(cluster: ClusterSnapshot, operator: Operator): Row[] {
  const keys = operator.keys.keysOf(cluster.id) ?? [];
  if (keys.length === 0) return [];
  const row = new Row({
    id: `${cluster.id}/security/accessKeys`,
    label: 'Access keys',
    description: count(keys.length, 'key'),
    icon: new vscode.ThemeIcon('key'),
    context: 'accessKeys',
    target: new Target(cluster.id),
    tooltip: 'The computers and access files that can log in to every node, with the rights of root.',
    children: () => keys.map((key) => keyRow(cluster, key)),
  });
  return [row];
}

const keyRow = ({ id }: ClusterSnapshot, key: ListedKey): Row =>
  new Row({
    id: `${id}/security/accessKeys/${key.fingerprint}`,
    label: key.name,
    description: describeAccessKey(key),
    icon: new vscode.ThemeIcon(key.kind === 'file' ? 'file' : 'device-desktop'),
    context: 'accessKey',
    target: Object.assign(new Target(id), { accessKey: key.fingerprint }),
    tooltip: tooltip('Access key', [
      ['Name', key.name],
      ['Fingerprint', key.fingerprint],
    ]),
    screenReaderText: 'Access key',
  });
