/** What a push says when the app's output shows why it does not work. */
import { describeDiagnosis, diagnose } from '../../core/deploy/diagnosis/diagnose';
import type { AppFacts } from '../../core/deploy/diagnosis/rule';
import { CAUSE_LINES } from '../../core/deploy/diagnosis/lastLines';
import { isGoodAnswer } from '../../core/deploy/release/deployNotes';
import { splitCommand } from '../../core/model/appSettings';
import { internalHost } from '../../core/model/names';
import type { Visit } from '../../core/ports/apps';
import type { Agent } from '../apps/agent';
import { readLastLines } from '../apps/logs';
import type { AppRecord, State } from '../cluster/records';
import { AgentError } from '../errors';
import { defaultHost } from '../router/routes';

const hostsOf = (state: State, { name, settings }: AppRecord): string[] =>
  settings?.isPrivate === true
    ? [internalHost(name)]
    : [state.domains.flatMap(({ app, domain }) => (app === name ? domain : [])), defaultHost(state, name) ?? []].flat();

function factsOf(state: State, app: AppRecord): AppFacts {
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

export function withAdvice(error: unknown, state: State, app: AppRecord): unknown {
  if (!(error instanceof AgentError) || !['unhealthy', 'releaseCommandFailed'].includes(error.code)) return error;
  const { code, message, lines = [] } = error;
  const isNewWithoutPort = error.hasNoPort && !('web' in app.scale);
  const found = diagnose(lines, { app: { ...factsOf(state, app), isNewWithoutPort } });
  return new AgentError(code, `${message} ${describeDiagnosis(found)}`, lines);
}

/** The lines to print after a release. There are none unless its first page is an error. */
export async function adviseOnRelease(
  agent: Agent,
  state: State,
  app: AppRecord,
  { version, status, refusal }: Visit & { readonly version: number },
): Promise<string[]> {
  if (isGoodAnswer(status) && refusal === undefined) return [];
  const log = await readLastLines(agent, { app: app.name }, CAUSE_LINES);
  const lines = log.flatMap((line) => (line.version === version ? line.text : []));
  const facts = { ...factsOf(state, app), isAnswering: isGoodAnswer(status) };
  const found = diagnose([...lines, refusal ?? ''], { app: facts });
  return found === undefined ? [] : [describeDiagnosis(found)];
}
