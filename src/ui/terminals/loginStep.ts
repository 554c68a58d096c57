import type { Operator } from '../../core/operator';

/** Ticks the guide's step when a terminal has logged in to a node. */
export const withLoginStep = (
  operator: Operator,
): Pick<Operator, 'snapshots' | 'onDidChange'> & Pick<Operator['nodes'], 'connect'> => ({
  snapshots: () => operator.snapshots(),
  onDidChange: (listener) => operator.onDidChange(listener),
  async connect(...request) {
    const connection = await operator.nodes.connectForShell(...request);
    operator.lessons.reach('terminal');
    return connection;
  },
});
