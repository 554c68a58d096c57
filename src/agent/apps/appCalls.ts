import { isWildcard, parentOf } from '../../core/model/apps/wildcards';
import { internalHost } from '../../core/model/cluster/names';
import type { Agent } from './agent';
import { createAppRecord, ignoreMissingApp, noSuchApp, removeAppRecord, updateApp } from '../cluster/appRecord';
import { storeClusterDomain } from '../cluster/clusterRecord';
import { claimDomain, releaseDomain } from '../cluster/domainRecord';
import { updateStore } from '../cluster/redisRecord';
import { removeUnusedReleases } from '../cluster/releaseRecord';
import { readState } from '../cluster/state';
import { AgentError } from '../errors';
import { removeInstalledOf, removeUnusedInstalled } from '../router/removeInstalled';
import type { Input } from '../../protocol';
import { defaultHost } from '../router/routes';
import { waitForRouters } from '../router/waitForRouters';
import { LIMITS } from '../../protocol/rules';
import { withLock } from './changes/change';
import { removePathsTo, removeStalePaths } from './paths';
import { removeServices } from './containers/services';
import { hasNoDomains } from './settings';
import { newIdentity, storeSites } from './sites';

const domainTaken = (domain: string, owner: string): AgentError =>
  new AgentError('taken', `${domain} belongs to the app ${owner}. Remove it there first.`);

export async function createApp(agent: Agent, app: string, signal: AbortSignal): Promise<void> {
  const state = await readState();
  const host = defaultHost(state, app);
  const owner = state.domains.find(({ domain }) => domain === host);
  if (owner !== undefined) throw domainTaken(owner.domain, owner.app);
  await removeStalePaths(agent, app, signal);
  if (!(await createAppRecord(app, { ...newIdentity(), settings: { stickyOnCookie: true } })))
    throw new AgentError('taken', `An app named ${app} already exists. Choose another name.`);
  if (host !== undefined) await waitForRouters(agent.peers, app, ({ hosts }) => hosts.includes(host));
}

export async function destroyApp(agent: Agent, app: string, signal: AbortSignal): Promise<void> {
  await withLock(agent, { app, what: 'destroy', signal }, async (_, { pause, redis }) => {
    await removePathsTo(agent, app, signal);
    // If this is cut off, the leader starts the processes again, and the app can be destroyed once more.
    await removeServices(app);
    const state = await readState();
    for (const { domain, app: owner } of state.domains) if (owner === app) await releaseDomain(domain, app);
    const store = redis && state.redis?.stores.find((each) => each.app === app);
    if (store !== undefined) await updateStore(store.id, (each) => ({ ...each, wasPaused: pause !== undefined }));
    await removeInstalledOf(app);
    // The record may have the plan from which older apps take their site.
    await storeSites(state);
    await removeAppRecord(app);
  }).catch(ignoreMissingApp);
  await removeUnusedReleases(app);
  await waitForRouters(agent.peers, app, ({ hosts }) => hosts.length === 0);
}

export async function addDomain(agent: Agent, { app, domain }: Input<'addDomain'>): Promise<void> {
  const state = await readState();
  const record = state.apps.find(({ name }) => name === app);
  if (record === undefined) throw noSuchApp(app);
  if (record.settings?.isPrivate === true) throw hasNoDomains(app);
  if (domain === internalHost(domain.replace(/\..*/, '')))
    throw new AgentError(
      'invalidInput',
      `Names such as ${domain} are for requests between apps, and never answer from outside. Choose another domain.`,
    );
  if (isWildcard(domain) && parentOf(domain) === state.cluster?.domain)
    throw new AgentError(
      'invalidInput',
      `${domain} would cover the addresses of the cluster's apps. Choose another domain, such as *.${app}.${parentOf(domain)}.`,
    );
  const named = state.apps.find(({ name }) => defaultHost(state, name) === domain);
  if (named !== undefined)
    throw new AgentError('taken', `${domain} is the address of the app ${named.name}. Choose another domain.`);
  if (state.domains.filter((entry) => entry.app === app && entry.domain !== domain).length >= LIMITS.domainsOfApp)
    throw new AgentError(
      'invalidInput',
      `${app} has ${LIMITS.domainsOfApp} domains, which is the limit. Remove one first.`,
    );
  const owner = await claimDomain(domain, app);
  if (owner !== app) throw domainTaken(domain, owner);
  await waitForRouters(agent.peers, app, ({ hosts }) => hosts.includes(domain));
}

export async function removeDomain({ peers }: Agent, { app, domain }: Input<'removeDomain'>): Promise<void> {
  await releaseDomain(domain, app);
  await updateApp(app, (record) =>
    record.settings?.primaryDomain === domain
      ? { ...record, settings: { ...record.settings, primaryDomain: null } }
      : record,
  ).catch(ignoreMissingApp);
  await removeUnusedInstalled(app);
  await waitForRouters(
    peers,
    app,
    (routed) => !routed.hosts.includes(domain) || domain === `${app}.${routed.domain ?? ''}`,
  );
}

export async function setClusterDomain({ peers }: Agent, domain: string): Promise<void> {
  await storeClusterDomain(domain);
  await waitForRouters(peers, '', (routed) => routed.domain === domain);
}
