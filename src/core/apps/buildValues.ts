/** Which values of an app reach its build. */
import path from 'node:path';
import { mountOf, unquoted, wordsOf, type Instruction } from './dockerfile';

/** Frameworks copy the values with these prefixes into the page, where every visitor can read them. */
const PUBLIC_NAME = /^(?:VITE|GATSBY|STORYBOOK|PUBLIC|(?:NEXT|NUXT|EXPO)_PUBLIC|(?:REACT|VUE|NG|PREACT)_APP)_\w+$/;

export const isPublicName = (name: string): boolean => PUBLIC_NAME.test(name);

/** An ARG of this name stands for an ARG of every public name. Any other builder takes it for an unused ARG. */
export const ALL_PUBLIC = 'DEIS_PUBLIC_VALUES';

/** For a written Dockerfile, before the step that builds the page. */
export const PUBLIC_VALUE_LINES: readonly string[] = [
  "# On Docker Swarm, the next line declares the app's public values, such as VITE_* and NEXT_PUBLIC_*.",
  `ARG ${ALL_PUBLIC}`,
];

/** `listed` is the app's setting. */
export const mayReachBuild = (name: string, listed: readonly string[]): boolean =>
  isPublicName(name) || listed.includes(name);

/** A place where a Dockerfile takes a value. */
export interface ValueUse {
  readonly name: string;
  readonly line: number;
  /** `public` is the ARG that stands for all public names. */
  readonly by: 'arg' | 'public' | 'secret';
  /** The name of the ARG, or the id of the secret. */
  readonly id: string;
  readonly hasDefault?: boolean;
}

/** Where the Dockerfile takes any of `names`. */
export const findUses = (instructions: readonly Instruction[], names: readonly string[]): ValueUse[] =>
  instructions.flatMap((one) => (one.name === 'ARG' ? findArgUses(one, names) : findSecretUses(one, names)));

function findArgUses({ rest, line }: Instruction, names: readonly string[]): ValueUse[] {
  return wordsOf(rest).flatMap((word): ValueUse[] => {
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
function findSecretUses(step: Instruction, names: readonly string[]): ValueUse[] {
  return secretsOf(step).flatMap(({ id, env }): ValueUse[] => {
    const spellings = [id, id.replace(/^\./, '').replaceAll(/[.-]/g, '_').toUpperCase(), env];
    const name = spellings.find((spelling) => names.includes(spelling));
    return name !== undefined && /^[\w.-]+$/.test(id) ? [{ name, line: step.line, by: 'secret', id }] : [];
  });
}

export const namesOf = (uses: readonly ValueUse[]): string[] => [...new Set(uses.map(({ name }) => name))];
