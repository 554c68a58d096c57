/** After a change of an app's domains, and after Enable HTTPS, offers to update the variables that have its address. */
import type { DomainEvent } from '../../core/deploy/addresses/newAddresses';
import { hasAbility } from '../../core/model/cluster/abilities';
import { joinNames } from '../../core/model/format';
import { isOnComputer } from '../../core/model/machines/providers';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { reportError } from '../reportError';
import type { Call } from '../target';
import { changeVariables } from './changeVariables';
import type { Services } from './services';

const UPDATE = 'Update Variables';

interface Scope {
  readonly app: string;
  /** Absent: HTTPS was turned on. */
  readonly domain?: string;
  /** Unless it is given, the domain was added. */
  readonly kind?: DomainEvent['kind'];
}

const eventOf = ({ domain, kind = 'added' }: Partial<Scope> = {}): DomainEvent | undefined =>
  domain === undefined ? undefined : { kind, domain };

const find = ({ plans }: Operator, { id }: ClusterSnapshot, scope: Scope) =>
  withProgress(`Reading the variables of ${scope.app}`, (context) =>
    plans.findNewAddresses(id, scope.app, eventOf(scope), context),
  );

/** Only the names, because the values may be secrets. Undefined if no variable is outdated. */
async function describeOutdated(core: Operator, cluster: ClusterSnapshot, scopes: readonly Scope[]) {
  const outdated: string[] = [];
  for (const scope of scopes)
    for (const [owner, values] of await find(core, cluster, scope))
      outdated.push(`${joinNames(Object.keys(values))} of ${owner}`);
  if (outdated.length === 0) return undefined;
  const names = outdated.join('; ');
  const event = eventOf(scopes[0]);
  switch (event?.kind) {
    case undefined: {
      const when = isOnComputer(cluster) ? 'if you use the HTTPS address' : 'once the certificates are issued';
      return `These variables still begin with http://: ${names}. Update them ${when}, or logins and forms may fail.`;
    }
    case 'added':
      return `These variables lack ${event.domain}, so the app may refuse that name or link to its old address: ${names}. Update them once the domain points to the cluster.`;
    case 'primary':
      return `These variables lack the primary domain ${event.domain}: ${names}. Update them, or logins and forms may fail.`;
    case 'removed':
      return `These variables still have the removed domain ${event.domain}: ${names}. Update them, or logins and forms may fail.`;
  }
}

async function offer({ operator }: Services, call: Call, cluster: ClusterSnapshot, only?: Scope): Promise<void> {
  const core = await operator.get();
  const listApps = () => withProgress('Reading the apps', ({ signal }) => core.apps.list(cluster.id, signal));
  const scopes = only === undefined ? (await listApps()).map(({ id }) => ({ app: id })) : [only];
  const advice = await describeOutdated(core, cluster, scopes);
  if (advice === undefined || (await showWarning(advice, UPDATE)) !== UPDATE) return;
  // They are read again, because the notification may have been open for hours.
  for (const scope of scopes)
    for (const [app, values] of await find(core, cluster, scope))
      await changeVariables(call, { core, cluster, app }, values, { isAddressUpdate: true });
}

/** It does not wait for the answer. Without `scope`, it looks at all apps. */
export function offerNewAddresses(services: Services, call: Call, cluster: ClusterSnapshot, scope?: Scope): void {
  if (call.by === 'user' && hasAbility(cluster, 'appSettings'))
    offer(services, call, cluster, scope).catch((error: unknown) => reportError(error, services.log));
}

/** A user gets the offer, and an API caller this warning. The domain has changed by now, so a failure here does not fail the command. */
export async function followDomain(
  services: Services,
  call: Call,
  cluster: ClusterSnapshot,
  scope: Required<Scope>,
): Promise<string | undefined> {
  offerNewAddresses(services, call, cluster, scope);
  if (call.by === 'user' || !hasAbility(cluster, 'appSettings')) return undefined;
  return await describeOutdated(await services.operator.get(), cluster, [scope]).catch((error: unknown) => {
    services.log.error(`The variables of ${scope.app} could not be read`, error);
    return undefined;
  });
}
