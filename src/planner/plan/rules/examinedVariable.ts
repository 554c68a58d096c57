/** One environment variable, with all that the rules ask about it. */
import { isOnlyExample } from '../../../core/deploy/env/ownRules';
import type { Meaning } from '../../../core/deploy/project/frameworks/framework';
import type { Variable } from '../read/variables';
import type { Needs } from './needs';
import type { Site } from './site';
import { ownSecret, sampleOf, type Store } from './variableSigns';

/** What a host in a value stands for. `gone`: a service that is left out. */
export type Destination = Store | 'gone' | { readonly app: string };

export interface Surroundings {
  readonly app: string;
  readonly needs: Needs;
  /** Those of the site's API. */
  readonly apiNeeds: Needs | undefined;
  /** The public variables that the build takes from the .env files, unless the app's configuration has them. */
  readonly builtIn: ReadonlySet<string>;
  /** The port on which its web process has to listen. */
  readonly port: number | undefined;
  readonly stores: readonly Store[];
  /** The variables that the cluster sets itself. */
  readonly provided: readonly string[];
  readonly hosts: ReadonlyMap<string, Destination>;
  /** The apps by the port that they have on the developer's computer. */
  readonly localPorts: ReadonlyMap<string, { readonly app: string; readonly isPrivate: boolean }>;
  /** Present if the folder has a front end and its API, and both are deployed. */
  readonly site?: Site | undefined;
  /** The names under which the other apps reach this one. */
  readonly internalHosts: readonly string[];
  readonly meanings: ReadonlyMap<string, Meaning>;
  readonly variables: ReadonlyMap<string, Variable>;
}

export interface ExaminedVariable extends Variable {
  /** What the user has written for it in a shared file. */
  readonly written: string | undefined;
  /** `written`, or the value as far as any file shows it. */
  readonly sample: string;
  readonly meaning: Meaning | undefined;
}

/** The first variable that says something about a name counts. As in Compose, a value in its file hides the one in .env. */
export function merge(variables: readonly Variable[]): Variable[] {
  const merged = new Map<string, Variable>();
  for (const next of variables) {
    const first = merged.get(next.name);
    const said = Object.fromEntries(Object.entries(first ?? {}).filter(([, value]) => value !== undefined));
    const own = first?.value ? first.own : (first?.own ?? next.own);
    merged.set(next.name, { ...next, ...said, own, ...(next.isRequired === true && { isRequired: true }) });
  }
  return [...merged.values()];
}

export const filled = (text: string | undefined): string | undefined => (text === '' ? undefined : text);

export const envFileValueOf = ({ name, own, example }: Variable): string | undefined =>
  isOnlyExample(name, own?.value ?? '', example) ? undefined : filled(own?.value);

export function examine(variable: Variable, { meanings }: Surroundings): ExaminedVariable {
  const { name, value, secret } = variable;
  const written = filled(value);
  return {
    ...variable,
    written,
    sample: written ?? sampleOf(variable),
    meaning: secret ?? meanings.get(name) ?? ownSecret(name),
  };
}
