import { type NodeCondition, type Newcomer, type Scene, findNewcomer } from './scene';

export interface ConditionChange {
  readonly kind: 'node';
  readonly node: string;
  readonly from: NodeCondition | Newcomer;
  readonly to: NodeCondition;
}

/** What a line of the timeline describes. */
export type Change =
  | ConditionChange
  | { readonly kind: 'leader'; readonly node: string }
  | { readonly kind: 'quorum'; readonly isHeld: boolean }
  | {
      readonly kind: 'unit';
      /** The name in the picture. */
      readonly name: string;
      /** The unit's full name. */
      readonly unit: string;
      readonly from: string;
      readonly to: string;
    };

/** What has changed between two scenes, in the order of the lines if it happened at the same time. */
export function compareScenes(before: Scene, after: Scene): Change[] {
  const nodes = Object.entries(after.nodes).flatMap(([node, { condition: to, instanceId }]): Change[] => {
    const isNew = findNewcomer(before, { name: node, instanceId });
    if (isNew !== undefined) return to === 'up' ? [{ kind: 'node', node, from: isNew, to }] : [];
    const known = before.nodes[node];
    if (known === undefined || known.condition === to) return [];
    const from = known.condition;
    // A boot takes less than a second of real time at 60 times the speed, so it may not be seen.
    return from === 'off' && to !== 'booting'
      ? [
          { kind: 'node', node, from, to: 'booting' },
          { kind: 'node', node, from: 'booting', to },
        ]
      : [{ kind: 'node', node, from, to }];
  });
  const quorum: Change[] = before.isHeld === after.isHeld ? [] : [{ kind: 'quorum', isHeld: after.isHeld }];
  const leader: Change[] =
    after.leader === undefined || after.leader === before.leader ? [] : [{ kind: 'leader', node: after.leader }];
  const units = Object.entries(after.units).flatMap(([name, { unit, node: to }]): Change[] => {
    const known = before.units[name];
    // Each release of an app has new units, which start anywhere.
    if (known?.unit !== unit || known.node === to) return [];
    return [{ kind: 'unit', name, unit, from: known.node, to }];
  });
  return [...nodes, ...quorum, ...leader, ...units];
}
