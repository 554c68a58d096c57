/** The base of the merge: what the files have given to an app. The cluster keeps only hashes of it. */
import type { PlannedApp } from '../../../model/keptPlan';
import { hashOf } from '../../../model/hash';

/** In place of a hash: the app keeps what it has. Nothing is stored of the text in the files, which was never sent. */
const KEPT = 'kept';
/** In place of a hash: the app lacked it. */
const ABSENT = '-';
/** A rollback can bring back this many texts. */
const MAX_GIVEN = 12;

/**
 * The history of one field. `KEY` in the hashes of an app has the text in the files that it got last, and `given/KEY` the other texts that it
 * has got. Agents of version 5 store only these hashes, so a new field would be lost there.
 */
export class LastApplied {
  constructor(
    private readonly last: string | undefined,
    private readonly given: readonly string[],
  ) {}

  static read(hashes: PlannedApp['hashes'], key: string): LastApplied {
    return new LastApplied(hashes[key], hashes[`given/${key}`]?.split(' ') ?? []);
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

  /** Whether the app has `live` from the files, and not from the user. */
  hasApplied(live: string | undefined): boolean {
    return live === undefined ? this.isNew || this.given.includes(ABSENT) : this.#all.includes(hashOf(live));
  }

  /** `sent` is the text with its addresses filled in. The app had `before` until then. */
  apply(text: string, sent: string, before: string | undefined): LastApplied {
    const last = hashOf(text);
    const given = new Set([...this.#all, before === undefined ? ABSENT : hashOf(before), hashOf(sent)]);
    given.delete(last);
    return new LastApplied(last, [...given].slice(-MAX_GIVEN));
  }

  /** For an address that can't be compared. From now on, it is named only if the files change it. */
  assumeApplied(text: string): LastApplied {
    return new LastApplied(hashOf(text), this.#all.filter((hash) => hash !== hashOf(text)).slice(-MAX_GIVEN));
  }

  /** From now on, `live` counts as the user's own. */
  keep(live: string | undefined): LastApplied {
    return new LastApplied(
      KEPT,
      this.#all.filter((hash) => hash !== (live === undefined ? ABSENT : hashOf(live))),
    );
  }

  /** The files no longer have it. */
  drop(): LastApplied {
    return new LastApplied(undefined, this.#all);
  }

  entries(key: string): [string, string][] {
    const all = { [key]: this.last ?? '', [`given/${key}`]: this.given.join(' ') };
    return Object.entries(all).filter(([, hashes]) => hashes !== '');
  }

  get #all(): string[] {
    return [...new Set([...this.given, ...(this.last === undefined || this.isKept ? [] : [this.last])])];
  }
}
