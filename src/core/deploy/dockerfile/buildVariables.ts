/** Which variables a Dockerfile asks for. */
import path from 'node:path';
import { isPublicName, ALL_PUBLIC, type VariableUse } from '../../model/apps/buildVariables';
import { mountOf, unquoted, wordsOf, type Instruction } from './parse';

/** Where the Dockerfile takes any of `names`. */
export const findUses = (instructions: readonly Instruction[], names: readonly string[]): VariableUse[] =>
  instructions.flatMap((one) => (one.name === 'ARG' ? findArgUses(one, names) : findSecretUses(one, names)));

function findArgUses({ rest, line }: Instruction, names: readonly string[]): VariableUse[] {
  return wordsOf(rest).flatMap((word): VariableUse[] => {
    const [id = '', fallback = ''] = unquoted(word).split('=');
    if (id === ALL_PUBLIC) return names.filter(isPublicName).map((name) => ({ name, line, by: 'public', id }));
    const hasDefault = !['', `$${id}`, `\${${id}}`].includes(fallback);
    return names.includes(id) ? [{ name: id, line, by: 'arg', id, hasDefault }] : [];
  });
}

/** The secrets that a step mounts. `env` is the variable in which the step gets one. */
export const secretsOf = ({ flags }: Instruction): { readonly id: string; readonly env: string }[] =>
  flags.map(mountOf).flatMap((mount) => {
    const option = (...keys: string[]): string => keys.map((key) => mount?.get(key)).find(Boolean) ?? '';
    const id = option('source', 'src', 'id') || path.posix.basename(option('target', 'dst', 'destination'));
    return option('type').toLowerCase() === 'secret' ? { id, env: option('env') } : [];
  });

/** Ids are often in lowercase, so `id=npm-token` takes NPM_TOKEN. */
function findSecretUses(step: Instruction, names: readonly string[]): VariableUse[] {
  return secretsOf(step).flatMap(({ id, env }): VariableUse[] => {
    const spellings = [id, id.replace(/^\./, '').replaceAll(/[.-]/g, '_').toUpperCase(), env];
    const name = spellings.find((spelling) => names.includes(spelling));
    return name !== undefined && /^[\w.-]+$/.test(id) ? [{ name, line: step.line, by: 'secret', id }] : [];
  });
}

export const namesOf = (uses: readonly VariableUse[]): string[] => [...new Set(uses.map(({ name }) => name))];

/** An .env file may be meant for the developer's computer, so it does not replace the default of an ARG. */
export const namesWithDefault = (uses: readonly VariableUse[]): string[] =>
  namesOf(uses.filter(({ hasDefault }) => hasDefault === true));
