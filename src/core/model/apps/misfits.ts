import { formatMb } from '../format';

/** A running app that would not fit into the memory limit that an update brings to its node. */
export interface Misfit {
  readonly app: string;
  readonly node: string;
  readonly usedMb: number;
  /** For all apps of the node together. */
  readonly limitMb: number;
}

export const describeMisfits = (misfits: readonly Misfit[]): string =>
  [
    'The update limits the memory of apps.',
    ...misfits.map(
      ({ app, node, usedMb, limitMb }) =>
        `${app} uses ${formatMb(usedMb)} on ${node}, whose apps will share ${formatMb(limitMb)}.`,
    ),
    'A process that does not fit is repeatedly killed and restarted. Scale these apps down or add nodes first.',
  ].join(' ');
