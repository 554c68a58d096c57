import type { DrillSupport } from '../ports/platform';

export interface DrillPart {
  readonly id: string;
  readonly title: string;
}

/**
 * What a drill measures: what a visitor gets by name, the same page from the routers that stay on, their health check, and the parts of
 * the platform. Without an app, the first two request the health check.
 */
export const partsOf = (app: string | undefined, { probes }: DrillSupport): readonly DrillPart[] => [
  { id: 'web', title: 'As a visitor' },
  { id: 'livingRouters', title: 'At the surviving routers' },
  ...(app === undefined ? [] : [{ id: 'routers', title: 'Health of the routers' }]),
  ...probes,
];
