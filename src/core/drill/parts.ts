/** `web` is what a visitor gets by name. `livingRouters` is the same page from the routers that stay on, without DNS. */
export type Part = 'web' | 'livingRouters' | 'routers' | 'controller' | 'etcd';

/** What a drill measures. Without an app, the first two request the health check of the routers. */
export const partsOf = ({ app }: { readonly app?: string }): readonly Part[] => [
  'web',
  'livingRouters',
  ...(app === undefined ? [] : (['routers'] as const)),
  'controller',
  'etcd',
];

/** The names of the parts in the report. */
export const PART_NAMES: Readonly<Record<Part, string>> = {
  web: 'As a visitor',
  livingRouters: 'At the living routers',
  routers: 'Health of the routers',
  controller: 'Controller',
  etcd: 'etcd',
};
