import * as vscode from 'vscode';
import { hasAbility } from '../../core/model/cluster/abilities';
import { hasPlatform } from '../../core/model/cluster/apps';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { joinNames } from '../../core/model/format';
import type { Operator } from '../../core/operator';
import type { GitKey } from '../../core/ports/apps';
import { Target } from '../target';
import { age, count, GIT_KEY_POWER, keyName } from '../words';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';

/** The keys that may push. None if the platform has no such keys. */
export function gitKeysRows(cluster: ClusterSnapshot, operator: Operator): Row[] {
  if (!hasAbility(cluster, 'git') || !hasPlatform(cluster)) return [];
  const keys = operator.git.keysOf(cluster.id);
  const operating = keys?.filter(({ mayOperate }) => mayOperate === true).length ?? 0;
  const rights = operating === 0 ? '' : `, ${operating} may operate apps`;
  const row = new Row({
    id: `${cluster.id}/security/gitKeys`,
    label: 'Git keys',
    description: keys === undefined ? 'not read yet' : keys.length === 0 ? 'none' : count(keys.length, 'key') + rights,
    icon: new vscode.ThemeIcon('git-commit'),
    context: 'gitKeys',
    target: new Target(cluster.id),
    tooltip: `The SSH keys that may deploy with git push. ${GIT_KEY_POWER}`,
    ...(keys !== undefined && keys.length > 0 && { children: () => keys.map((key) => keyRow(cluster, key)) }),
  });
  return [row];
}

const keyRow = ({ id }: ClusterSnapshot, key: GitKey): Row =>
  new Row({
    id: `${id}/security/gitKeys/${key.fingerprint}`,
    label: keyName(key),
    description: [
      key.apps ? `only ${joinNames(key.apps, 3)}` : [],
      key.mayOperate === true ? 'may operate apps' : [],
      key.fingerprint,
    ]
      .flat()
      .join(' · '),
    icon: new vscode.ThemeIcon('key'),
    context: 'gitKey',
    target: Object.assign(new Target(id), { gitKey: key.fingerprint }),
    tooltip: tooltip('Git key', [
      ['Comment', key.comment === '' ? undefined : key.comment],
      ['Type', key.line.split(' ')[0]],
      ['Fingerprint', key.fingerprint],
      ['Apps', key.apps?.join(', ') ?? 'all'],
      ['May operate apps', key.mayOperate === true ? 'yes, from a terminal' : 'no, it can only push'],
      ['Added', `${age(Date.now() - key.addedAt)} ago`],
    ]),
    screenReaderText: 'Git key',
  });
