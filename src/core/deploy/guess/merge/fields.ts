/** The fields that are merged: what a plan copies from the folder's files into an app. */
import type { PlannedApp } from '../../../model/keptPlan';
import type { Line } from '../plan/plan';
import type { Facts } from '../plan/readFacts';

export const KINDS = ['value', 'command', 'health', 'host'] as const;

export interface Field {
  readonly kind: (typeof KINDS)[number];
  /** The name of the value or of the process type. */
  readonly name: string;
  readonly text: string;
  /** The file that has it. */
  readonly source: string;
  readonly isChosen: boolean;
  readonly isForBuild?: boolean;
}

export const keyOf = ({ kind, name }: Pick<Field, 'kind' | 'name'>): string => `${kind}/${name}`;

/** A line of values names several files, but each variable knows its own. */
export function fieldsOf(line: Line, sourceOfValue: (name: string) => string | undefined = () => undefined): Field[] {
  const { source, isChosen } = line;
  const one = (kind: Field['kind'], name: string, text: string): Field => ({ kind, name, text, source, isChosen });
  if (line.kind === 'health') return [one('health', '', line.path)];
  if ('command' in line && line.command !== undefined)
    return [one('command', line.kind === 'process' ? line.type : line.kind, line.command)];
  if (line.kind !== 'values') return [];
  return line.declared.flatMap((name) => {
    const value = line.values.get(name);
    const isForBuild = line.forBuild.includes(name);
    return typeof value === 'string'
      ? { ...one('value', name, value), source: sourceOfValue(name) ?? source, isForBuild }
      : [];
  });
}

export function buildOf(
  { top, dockerfile: chosen }: Facts,
  { id, deploys, place, port }: Line & { kind: 'app' },
): PlannedApp['build'] {
  if (deploys?.kind !== 'docker') return undefined;
  const { dockerfile = 'Dockerfile', stage } = deploys;
  return { top, place, dockerfile, stage, port, isChosen: id === '/app' && dockerfile === chosen };
}
