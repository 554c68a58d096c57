/** The commands that change an app. Each calls what the editor's request calls. */
import { joinNames } from '../../core/model/format';
import { parseConfigLines } from '../../core/deploy/env/configLines';
import { configKeyProblem, configValueProblem } from '../../protocol/rules';
import { checkTypes, restart, scale, setConfig } from '../apps/appStreams';
import { checkVariables, withVariables } from '../apps/variables/databaseVariables';
import { previewRollBack, rollBack } from '../apps/rollBack';
import { readRelease } from '../cluster/releaseRecord';
import { AgentError } from '../errors';
import { TERMINAL_LIMITS } from '../git/sshd';
import { keptInLog } from './keepInLog';
import type { Operation } from './operation';
import { readInput } from './readInput';
import type { RequestOf, TerminalResult } from './request';

const refusal = (message: string): AgentError => new AgentError('invalidInput', message);

function adviseSkipping(error: unknown): never {
  if (!(error instanceof AgentError) || error.code !== 'releaseCommandFailed') throw error;
  const message = `${error.message} To go on without the release command, add --skip-release-command.`;
  throw error.withMessage(message);
}

export async function rollBackApp(operation: Operation, request: RequestOf<'rollback'>): Promise<TerminalResult> {
  const { agent, stream, app } = operation;
  const { version, skipReleaseCommand, restoreVariables } = request;
  if (version === app.releases[0]?.version)
    throw refusal(`v${version} is the current release of ${app.name}. Choose an earlier one from "deis releases".`);
  const input = { app: app.name, version, restoreVariables };
  const { changes, variables } = await previewRollBack(input);
  for (const text of changes) stream.send({ event: 'output', text });
  const advice = variables?.kept.length
    ? ['To restore the kept variables too, repeat the command with --restore-variables.']
    : [];
  return await keptInLog(operation, `rollback v${version}`, async () => {
    const released = await rollBack(agent, stream, { ...input, skipReleaseCommand }).catch(adviseSkipping);
    return { lines: [`Rolled ${app.name} back to v${version}, as the new release v${released.version}.`, ...advice] };
  });
}

export async function scaleApp(operation: Operation, { counts }: RequestOf<'ps:scale'>): Promise<TerminalResult> {
  const { agent, stream, app } = operation;
  const entries = Object.entries(counts);
  // The schema leaves out a name such as "constructor".
  if (entries.length === 0) throw refusal(`${app.name} has no such process type. "deis info" lists its types.`);
  checkTypes(app, Object.keys(counts));
  const numbers = entries.map(([type, count]) => `${type}=${count}`).join(' ');
  return await keptInLog(operation, `ps:scale ${numbers}`, async () => {
    await scale(agent, stream, { app: app.name, counts });
    return { lines: [`Scaled ${app.name} to ${numbers}.`] };
  });
}

export async function restartApp(operation: Operation, { type }: RequestOf<'ps:restart'>): Promise<TerminalResult> {
  const { agent, stream, app } = operation;
  checkTypes(app, type === undefined ? [] : [type]);
  return await keptInLog(operation, `ps:restart ${type ?? ''}`.trim(), async () => {
    await restart(agent, stream, { app: app.name, type });
    return { lines: [`Restarted the ${type === undefined ? '' : `${type} `}processes of ${app.name}.`] };
  });
}

async function changeVariables(
  operation: Operation,
  { command, skipReleaseCommand }: RequestOf<'config:set' | 'config:unset'>,
  values: Readonly<Record<string, string | null>>,
): Promise<TerminalResult> {
  const { agent, stream, app } = operation;
  const now = await readRelease(app.releases[0]);
  // A variable that can't be removed is refused, although removing it would change nothing.
  checkVariables(app, now, values);
  const next = withVariables(now, values);
  const names = joinNames(Object.keys(values));
  if (next === undefined) {
    const cause = command === 'config:set' ? `already has these values of ${names}` : `has no ${names}`;
    return { lines: [`${app.name} ${cause}, so nothing was changed.`] };
  }
  return await keptInLog(operation, `${command} ${Object.keys(values).join(' ')}`, async () => {
    const { version } = await setConfig(agent, stream, { app: app.name, values, skipReleaseCommand }).catch(
      adviseSkipping,
    );
    return { lines: [`Released v${version} of ${app.name}: ${next.summary}.`] };
  });
}

export async function setVariables(operation: Operation, request: RequestOf<'config:set'>): Promise<TerminalResult> {
  const { stream } = operation;
  stream.send({ event: 'step', step: 'upload', text: 'Reading NAME=value lines from standard input' });
  const text = await readInput(stream, {
    bytes: TERMINAL_LIMITS.inputBytes,
    tooLarge: `The input is larger than ${TERMINAL_LIMITS.inputBytes} bytes. Send only the app's variables.`,
    usage: 'deis config:set -a APP < values.env',
  });
  // A line of a value that has lost its quotes is taken for a name, so a wrong name is not shown.
  const nameProblem = (name: string): string | undefined =>
    configKeyProblem(name) &&
    'A name is not valid. Use letters, digits and underscores, and put a value with several lines in quotes.';
  const parsed = parseConfigLines({ configKeyProblem: nameProblem, configValueProblem }, text);
  if ('problem' in parsed) throw refusal(`The input can't be used, so nothing was changed. ${parsed.problem}`);
  return await changeVariables(operation, request, parsed.values);
}

export const unsetVariables = (operation: Operation, request: RequestOf<'config:unset'>): Promise<TerminalResult> =>
  changeVariables(operation, request, Object.fromEntries(request.names.map((name) => [name, null])));
