/** After Add Domain and Enable HTTPS, offers to update the hosts and addresses that a plan has filled in. */
import { hasAbility } from '../../core/model/abilities';
import { joinNames } from '../../core/model/format';
import { isOnComputer } from '../../core/model/providers';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { reportError } from '../reportError';
import type { Call } from '../target';
import { changeValues } from './changeValues';
import type { Services } from './services';

const UPDATE = 'Update Values';

async function offer(
  { operator }: Services,
  call: Call,
  cluster: ClusterSnapshot,
  scope?: { app: string; domain?: string },
): Promise<void> {
  const core = await operator.get();
  const { apps, plans } = core;
  const find = (app: string) =>
    withProgress(`Reading the values of ${app}`, (context) =>
      plans.findNewAddresses(cluster.id, app, scope?.domain, context),
    );
  const listed =
    scope === undefined
      ? await withProgress('Reading the apps', ({ signal }) => apps.list(cluster.id, signal))
      : [{ id: scope.app }];
  const outdated: string[] = [];
  for (const { id } of listed)
    for (const [owner, values] of await find(id)) outdated.push(`${joinNames(Object.keys(values))} of ${owner}`);
  if (outdated.length === 0) return;

  const when = isOnComputer(cluster) ? 'if you use the HTTPS address' : 'once the certificates are issued';
  const advice =
    scope?.domain === undefined
      ? `These values still begin with http://: ${outdated.join('; ')}. Update them ${when}, or logins and forms may fail.`
      : `These values lack ${scope.domain}, so the app may refuse that name or link to its old address: ${outdated.join('; ')}. Update them once the domain points to the cluster.`;
  if ((await showWarning(advice, UPDATE)) !== UPDATE) return;
  // They are read again, because the notification may have been open for hours.
  for (const { id } of listed)
    for (const [app, values] of await find(id)) await changeValues(call, { core, cluster, app }, values);
}

/** It does not wait for the answer. Without `scope`, it looks at all apps. */
export function offerNewAddresses(
  services: Services,
  call: Call,
  cluster: ClusterSnapshot,
  scope?: { app: string; domain?: string },
): void {
  if (call.by === 'user' && hasAbility(cluster, 'appSettings'))
    offer(services, call, cluster, scope).catch((error: unknown) => reportError(error, services.log));
}
