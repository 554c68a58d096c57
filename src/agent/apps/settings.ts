import { joinNames } from '../../core/model/format';
import { readState, settingsOf, storeTrustedProxies } from '../cluster/records';
import { requireAgents } from '../cluster/versions';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { SETTINGS_VERSION, type Input } from '../../protocol';
import { findNewSetting, PRIVATE_VERSION } from '../../protocol/router';
import { planRoutes } from '../router/routes';
import { waitForRouters } from '../router/waitForRouters';
import type { Agent } from './agent';
import { changeApp } from './change';
import { withRestart } from './releases';

export const hasNoDomains = (app: string): AgentError =>
  new AgentError(
    'invalidInput',
    `${app} is private, so it answers at no domain. Make it public in App Settings first.`,
  );

async function checkPrimaryDomain(app: string, domain: string): Promise<void> {
  const hosts = planRoutes(await readState(), []).routes.find((route) => route.app === app)?.hosts ?? [];
  if (hosts.length === 0) throw hasNoDomains(app);
  if (!hosts.includes(domain))
    throw new AgentError('notFound', `${app} answers at ${joinNames(hosts)}, not at ${domain}. Run Add Domain first.`);
}

export async function checkInternalName(app: string, name: string): Promise<void> {
  const owner = (await readState()).apps.find((each) => each.name !== app && each.settings?.internalName === name);
  if (owner !== undefined)
    throw new AgentError('taken', `${name} is the internal name of ${owner.name}. Remove it there first.`);
}

/** A new memory limit or health check replaces the processes. If they fail with it, the old settings stay. */
export async function setSettings(agent: Agent, stream: Stream, input: Input<'setSettings'>): Promise<void> {
  requireAgents(agent, SETTINGS_VERSION, 'App Settings');
  const { settings: changes } = input;
  // An older agent would ignore it, and for example go on serving a private app to everyone.
  const feature = findNewSetting(changes);
  if (feature !== undefined) requireAgents(agent, PRIVATE_VERSION, feature);
  if (typeof changes.internalName === 'string') await checkInternalName(input.app, changes.internalName);
  await changeApp(agent, stream, { ...input, what: 'settings' }, async ({ old, data }) => {
    if (typeof changes.primaryDomain === 'string') await checkPrimaryDomain(old.name, changes.primaryDomain);
    const app = { ...old, settings: { ...old.settings, ...changes } };
    const differs = (name: keyof typeof changes): boolean => settingsOf(app)[name] !== settingsOf(old)[name];
    const replaced = Object.keys(old.scale).filter(
      (type) => differs('memoryMb') || (type === 'web' && differs('healthCheck')),
    );
    return { app: withRestart(app, replaced), data };
  });
}

export async function setTrustedProxies(agent: Agent, { networks }: Input<'setTrustedProxies'>): Promise<void> {
  requireAgents(agent, SETTINGS_VERSION, 'Trusting a proxy');
  await storeTrustedProxies(networks);
  await waitForRouters(agent.peers, '', ({ trustedProxies = [] }) => trustedProxies.join() === networks.join());
}
