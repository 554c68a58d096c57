/** A front end's own Dockerfile often has no ARG for the address of its API, because its author builds with an .env file. */
import type { Instruction } from '../../core/deploy/dockerfile/parse';
import { isPublicName } from '../../core/model/apps/buildVariables';

/** It needs no quotes in a shell, and has no room for a password. */
const ADDRESS = /^(?:(?:http|ws)s?:\/)?\/[\w.:/-]*$/;
/** Up to the command of a step that a shell runs. */
const BEFORE_COMMAND = /^\s*RUN\s+(?:--\S+\s+)*(?=[\w./(])/i;

export const buildsPage = ({ name, rest }: Instruction): boolean =>
  name === 'RUN' && /\b(?:build|generate)(?!-)\b/.test(rest);

/** Sets the public and the internal addresses among `values` in the steps that build the front end. An added ARG would move the line numbers. */
export function withAddresses(
  dockerfile: string,
  instructions: readonly Instruction[],
  values: readonly (readonly [string, string])[],
) {
  const lines = dockerfile.split('\n');
  const steps = instructions.filter((step) => buildsPage(step) && BEFORE_COMMAND.test(lines[step.line - 1] ?? ''));
  const addresses = values.filter(
    ([name, value]) => /^\w+$/.test(name) && ADDRESS.test(value) && (isPublicName(name) || value.includes('.internal')),
  );
  const exports = addresses.map(([name, value]) => `export ${name}=${value}; `).join('');
  for (const { line } of steps)
    lines[line - 1] = (lines[line - 1] ?? '').replace(BEFORE_COMMAND, (start) => start + exports);
  return { dockerfile: lines.join('\n'), names: steps.length === 0 ? [] : addresses.map(([name]) => name) };
}
