/** What the rules for causes need to know of an app, from its record. */
import type { AppFacts } from '../../../core/deploy/diagnosis/rule';
import { splitCommand } from '../../../core/model/apps/appSettings';
import { internalHost } from '../../../core/model/cluster/names';
import { defaultHost } from '../../router/routes';
import type { AppRecord } from '../../cluster/appRecord';
import { exactDomainsOf } from '../../cluster/domainRecord';
import type { State } from '../../cluster/state';

const hostsOf = (state: State, { name, settings }: AppRecord): string[] =>
  settings?.isPrivate === true
    ? [internalHost(name)]
    : [exactDomainsOf(state, name), defaultHost(state, name) ?? []].flat();

export function factsOf(state: State, app: AppRecord): AppFacts {
  const commands = new Map(app.settings?.commands?.map(splitCommand));
  return {
    name: app.name,
    hosts: hostsOf(state, app),
    configNames: app.configNames,
    hasDatabase: app.database?.url !== undefined,
    hasRedis: app.redis?.url !== undefined,
    commands,
    releaseCommand: commands.get('release'),
  };
}
