/** What a plan copies from the folder's files into an app, and what the cluster remembers of that. */
import { createHash } from 'node:crypto';
import type { PlannedApp } from '../../model/keptPlan';
import type { Line } from '../plan/plan';
import type { Facts } from '../plan/readFacts';

export const KINDS = ['value', 'command', 'health', 'host'] as const;

export interface Copy {
  readonly kind: (typeof KINDS)[number];
  /** The name of the value or of the process type. */
  readonly name: string;
  readonly text: string;
  /** The file that has it. */
  readonly source: string;
  readonly isChosen: boolean;
  readonly isForBuild?: boolean;
}

export const hashOf = (text: string): string => createHash('sha256').update(text).digest('base64url').slice(0, 8);
export const keyOf = ({ kind, name }: Pick<Copy, 'kind' | 'name'>): string => `${kind}/${name}`;

/** A line of values names several files, but each variable knows its own. */
export function copiesOf(line: Line, sourceOfValue: (name: string) => string | undefined = () => undefined): Copy[] {
  const { source, isChosen } = line;
  const one = (kind: Copy['kind'], name: string, text: string): Copy => ({ kind, name, text, source, isChosen });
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

/** In place of a hash: the app keeps what it has. Nothing is stored of the text in the files, which was never sent. */
const KEPT = 'kept';
/** In place of a hash: the app lacked it. */
const ABSENT = '-';
/** A rollback can bring back this many texts. */
const MAX_GIVEN = 12;

/**
 * The history of one copy. `KEY` in the hashes of an app has the text in the files that it got last, and `given/KEY` the other texts that it
 * has got. Agents of version 5 store only these hashes, so a new field would be lost there.
 */
export class Provenance {
  constructor(
    private readonly last: string | undefined,
    private readonly given: readonly string[],
  ) {}

  static read(hashes: PlannedApp['hashes'], key: string): Provenance {
    return new Provenance(hashes[key], hashes[`given/${key}`]?.split(' ') ?? []);
  }

  get isNew(): boolean {
    return this.last === undefined;
  }

  get isKept(): boolean {
    return this.last === KEPT;
  }

  isLast(text: string): boolean {
    return this.last === hashOf(text);
  }

  /** Whether the app has `now` from the files, and not from the user. */
  hasGiven(now: string | undefined): boolean {
    return now === undefined ? this.isNew || this.given.includes(ABSENT) : this.#all.includes(hashOf(now));
  }

  /** `sent` is the text with its addresses filled in. The app had `before` until then. */
  give(text: string, sent: string, before: string | undefined): Provenance {
    const last = hashOf(text);
    const given = new Set([...this.#all, before === undefined ? ABSENT : hashOf(before), hashOf(sent)]);
    given.delete(last);
    return new Provenance(last, [...given].slice(-MAX_GIVEN));
  }

  /** From now on, `now` counts as the user's own. */
  keep(now: string | undefined): Provenance {
    return new Provenance(
      KEPT,
      this.#all.filter((hash) => hash !== (now === undefined ? ABSENT : hashOf(now))),
    );
  }

  /** The files no longer have it. */
  drop(): Provenance {
    return new Provenance(undefined, this.#all);
  }

  entries(key: string): [string, string][] {
    const all = { [key]: this.last ?? '', [`given/${key}`]: this.given.join(' ') };
    return Object.entries(all).filter(([, hashes]) => hashes !== '');
  }

  get #all(): string[] {
    return [...new Set([...this.given, ...(this.last === undefined || this.isKept ? [] : [this.last])])];
  }
}
