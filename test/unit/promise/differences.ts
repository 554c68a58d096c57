/** Compares today's result with the record and its corrections. */
import * as v from 'valibot';
import type { Fields } from './observedCluster';
import { corrections } from './records';

const Correction = v.strictObject({
  case: v.string(),
  reason: v.pipe(v.string(), v.trim(), v.nonEmpty('A corrected result needs its reason.')),
  /** Today's value of each field that differs. Null: today's result lacks the field. */
  now: v.record(v.string(), v.nullable(v.string())),
});
export type Correction = v.InferOutput<typeof Correction>;

export const readCorrections = (): Correction[] =>
  corrections.list().flatMap((area) => v.parse(v.array(Correction), corrections.read(area)));

const show = (value: string | null | undefined): string => JSON.stringify(value ?? null);

const listDifferences = (recorded: Fields, today: Fields): string[] =>
  Object.keys({ ...recorded, ...today }).filter((field) => recorded[field] !== today[field]);

/** One line for each difference that no correction names, and for each correction that names no difference. */
export function findProblems(recorded: Fields, today: Fields, corrected: readonly Correction[]): string[] {
  const named = corrected.flatMap(({ now }) => Object.entries(now));
  const differences = listDifferences(recorded, today);
  const unnamed = differences.filter((field) => !named.some(([name]) => name === field));
  const outdated = named.filter(([field, value]) => !differences.includes(field) || (today[field] ?? null) !== value);
  const describe = (field: string): string =>
    `${show(field)} was ${show(recorded[field])} in the last release, and is ${show(today[field])} now.`;
  return [
    ...unnamed.map(describe),
    ...outdated.map(([field, value]) => `${describe(field)} So its correction to ${show(value)} is out of date.`),
  ];
}

/** An entry for the list of corrected results, which only lacks its reason. */
export function draftCorrection(name: string, recorded: Fields, today: Fields): Correction {
  const differences = listDifferences(recorded, today);
  return { case: name, reason: '', now: Object.fromEntries(differences.map((field) => [field, today[field] ?? null])) };
}
