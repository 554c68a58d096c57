import { AgentError } from '../errors';
import { commandProblem, LIMITS, processTypeProblem } from '../../protocol/rules';

/** Commands by process type, `release` among them. */
export type Procfile = ReadonlyMap<string, string>;

export function parseProcfile(text: string | undefined): Procfile | undefined {
  if (text === undefined) return undefined;
  const commands = new Map<string, string>();
  for (const [index, line] of text.split('\n').entries()) {
    if (/^(#|$)/.test(line.trim())) continue;
    const colon = line.indexOf(':');
    const [type, command] = [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
    const problem =
      colon < 0
        ? 'Write TYPE: COMMAND, such as web: node server.js.'
        : (processTypeProblem(type) ?? commandProblem(command) ?? countProblem(commands, type));
    if (problem !== undefined) throw new AgentError('invalidInput', `Procfile, line ${index + 1}: ${problem}`);
    commands.set(type, command);
  }
  return commands;
}

function countProblem(commands: Procfile, type: string): string | undefined {
  if (commands.has(type)) return `${type} is defined twice. Remove one.`;
  return commands.size < LIMITS.types ? undefined : `At most ${LIMITS.types} process types are allowed.`;
}
