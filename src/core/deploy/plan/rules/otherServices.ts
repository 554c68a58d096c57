/** The Compose services that become no app. */
import type { ActiveService } from '../read/files';
import { shortName } from '../read/roles';
import type { App } from './app';
import { leaveOut, type Finding } from './findings';
import { uses } from './parts';
import { hostOf } from './valueSigns';

/** The routers take its place, but not its configuration. Traefik divides the requests by labels. */
function judgeProxy(proxy: ActiveService, apps: readonly App[]): Finding[] {
  const { name: service, source, image, volumes, fields, proxyFiles = [] } = proxy;
  const isDividing = apps.filter(({ web }) => web !== undefined).length > 1 && !image.includes('traefik');
  const servesFiles = volumes.some(({ target }) => /static|media|public/.test(target));
  const omission = leaveOut({ kind: 'proxy', source, service, servesFiles });
  if (proxyFiles.length > 0 || fields.includes('configs') || findLabelled(apps) !== undefined)
    return [omission, { obstacle: { kind: 'configuredProxy', source, service, isDividing } }];
  return [isDividing ? { obstacle: { kind: 'dividingProxy', source, service } } : omission];
}

const findLabelled = (apps: readonly App[]) =>
  apps.flatMap(({ services }) => services).find(({ proxyLabels }) => proxyLabels.length > 0);

/** The proxy that reads the labels may run outside the Compose file. */
export function judgeLabels(others: readonly ActiveService[], apps: readonly App[]): Finding[] {
  const source = findLabelled(apps)?.source;
  if (source === undefined || others.some(({ role }) => role === 'proxy')) return [];
  return [{ obstacle: { kind: 'configuredProxy', source, service: undefined, isDividing: false } }];
}

/** Beside PostgreSQL, a store that no app names is only an option. */
function judgeOtherStore(store: ActiveService, apps: readonly App[], hasPostgres: boolean): Finding {
  const { name: service, source, image, hosts } = store;
  const isNamed = apps.some(
    ({ services, variables }) => uses(services, store) || variables.some((each) => hosts.includes(hostOf(each) ?? '')),
  );
  if (hasPostgres && !isNamed) return leaveOut({ kind: 'unusedStore', source, service });
  return { obstacle: { kind: 'otherStore', source, service, image: shortName(image) } };
}

/** The cluster's PostgreSQL and Redis have their own configuration. */
function leaveOutSetup({ name: service, source, fields }: ActiveService): Finding[] {
  const keys = fields.filter((key) => key === 'command' || key === 'build');
  return [leaveOut({ kind: 'unusedKeys', source, service, keys })];
}

export function judgeOtherServices(others: readonly ActiveService[], apps: readonly App[]): Finding[] {
  const hasPostgres = others.some(({ role }) => role === 'postgres');
  return others.flatMap((service) => {
    if (service.role === 'tool') return leaveOut({ kind: 'tool', source: service.source, service: service.name });
    if (service.role === 'proxy') return judgeProxy(service, apps);
    if (service.role === 'store') return judgeOtherStore(service, apps, hasPostgres);
    return leaveOutSetup(service);
  });
}
