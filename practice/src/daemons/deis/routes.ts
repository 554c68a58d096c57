import type { ContainerContext } from './context';

/** The apps in a router's configuration. */
export interface Routes {
  /** The app of each domain. */
  readonly domains: ReadonlyMap<string, string>;
  /** The addresses of each app's processes. */
  readonly services: ReadonlyMap<string, readonly string[]>;
}

/** The template's own upstreams, and the keys with which it has them. */
const UPSTREAMS = { 'deis-controller': '/deis/controller/host', 'deis-store-gateway': '/deis/store/gateway/host' };

/** Undefined: nginx refuses the configuration, and goes on with the last one. Apps without processes are not in it. */
export function readRoutes({ etcd }: ContainerContext): Routes | undefined {
  const children = (key: string): [string, string][] =>
    etcd.names(key).map((name) => [name, etcd.peek(`${key}/${name}`) ?? '']);
  const domains = new Map(children('/deis/domains'));
  const services = new Map(
    etcd.names('/deis/services').map((app) => [app, children(`/deis/services/${app}`).map(([, address]) => address)]),
  );
  const runs = (app: string): boolean => (services.get(app) ?? []).length > 0;
  // A bucket holds the name, its length and two pointers.
  const longest = Number(etcd.peek('/deis/router/serverNameHashBucketSize') ?? 64) - 18;
  const isRefused =
    [...domains].some(([domain, app]) => domain.length > longest && runs(app)) ||
    Object.entries(UPSTREAMS).some(([name, key]) => runs(name) && etcd.peek(key) !== undefined);
  return isRefused ? undefined : { domains, services };
}
