import { PORTS } from '../../../protocol';
import { INTERNAL_ROUTER } from '../../../protocol/router';
import {
  appNameProblem,
  commandLineProblem,
  configKeyProblem,
  domainProblem,
  networkProblem,
} from '../../../protocol/rules';
import { refuse } from '../../../core/model/apps/appRules';
import type { AppSettings } from '../../../core/model/apps/appSettings';
import type { AppSettingsSupport } from '../../../core/ports/apps';
import { callCluster, onOneAgent } from '../client';
import { changeApp } from './swarmApps';

/** @throws ClusterError invalidInput */
export function toAgentSettings({ buildValues, commands, paths, ...others }: Partial<AppSettings>) {
  for (const line of commands ?? []) refuse(commandLineProblem(line));
  for (const name of buildValues ?? []) refuse(configKeyProblem(name));
  for (const { app } of paths ?? []) refuse(appNameProblem(app));
  if (typeof others.primaryDomain === 'string') refuse(domainProblem(others.primaryDomain));
  return {
    ...others,
    ...(buildValues && { buildValues: [...new Set(buildValues)].sort() }),
    ...(commands && { commands: [...commands] }),
    ...(paths && { paths: [...paths] }),
  };
}

export const swarmSettings: AppSettingsSupport = {
  set(app, changes) {
    const settings = toAgentSettings(changes);
    return (run) => changeApp(run, 'setSettings', { app, settings });
  },

  tunnel: (run, client) =>
    onOneAgent(run, (node) => node.tunnel({ host: INTERNAL_ROUTER.forNode, port: PORTS.router }, client, run.signal), {
      needsQuorum: false,
    }),

  networkProblem,
  readTrustedProxies: async (run) => (await callCluster(run, 'status', {})).trustedProxies ?? [],

  setTrustedProxies: (networks) => async (run) => {
    await callCluster(run, 'setTrustedProxies', { networks: [...networks] });
  },
};
