import { readProcfileLines } from '../../core/parse/procfile';
import { describeDamage } from '../../core/parse/text';
import { AgentError } from '../errors';
import { commandProblem, LIMITS, processTypeProblem } from '../../protocol/rules';

/** Commands by process type, `release` among them. */
export type Procfile = ReadonlyMap<string, string>;

export function parseProcfile(text: string | undefined): Procfile | undefined {
  if (text === undefined) return undefined;
  const commands = new Map<string, string>();
  for (const { number, type, command } of readProcfileLines(text)) {
    const refuse = (problem: string): Error => new AgentError('invalidInput', `Procfile, line ${number}: ${problem}`);
    const damage = describeDamage(type + (command ?? ''));
    if (damage !== undefined) throw refuse(`It ${damage}.`);
    if (command === undefined) throw refuse('Write TYPE: COMMAND, such as web: node server.js.');
    const problem = processTypeProblem(type) ?? commandProblem(command) ?? countProblem(commands, type);
    if (problem !== undefined) throw refuse(problem);
    commands.set(type, command);
  }
  return commands;
}

function countProblem(commands: Procfile, type: string): string | undefined {
  if (commands.has(type)) return `${type} is defined twice. Remove one.`;
  return commands.size < LIMITS.types ? undefined : `At most ${LIMITS.types} process types are allowed.`;
}
