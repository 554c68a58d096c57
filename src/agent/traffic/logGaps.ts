/** The periods in which an app's kept log on this node may lack lines. A search reports them, whatever text it looks for. */

import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import * as v from 'valibot';
import type { LogGap, LogPeriod } from '../../core/model/apps/traffic';
import { Gaps } from '../../protocol/traffic';
import { MINUTE } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';

/** Beyond this, the two oldest of a cause become one. */
const MAX_OF_CAUSE = 20;

const unite = (a: LogGap, b: LogGap): LogGap => ({
  cause: a.cause,
  since: Math.min(a.since, b.since),
  until: Math.max(a.until, b.until),
});

export class LogGaps {
  readonly #file: string;
  #gaps: LogGap[] = [];
  #saved = '[]';

  constructor(private readonly folder: string) {
    this.#file = `${folder}/gaps.json`;
    try {
      this.#saved = readFileSync(this.#file, 'utf8');
      this.#gaps = v.parse(Gaps, JSON.parse(this.#saved));
    } catch (error) {
      reportIfUnexpected(error);
    }
  }

  within({ since, until }: LogPeriod): LogGap[] {
    return this.#gaps.filter((gap) => gap.since < until && gap.until > since);
  }

  /** It is widened to whole minutes, so that a lasting loss is written only once a minute. */
  add({ cause, since, until }: LogGap): void {
    const added = { cause, since: Math.floor(since / MINUTE) * MINUTE, until: Math.ceil(until / MINUTE) * MINUTE };
    const touches = (gap: LogGap): boolean => gap.since <= added.until && gap.until >= added.since;
    const alike = this.#gaps.filter((gap) => gap.cause === cause);
    const own = [...alike.filter((gap) => !touches(gap)), alike.filter(touches).reduce(unite, added)];
    if (own.length > MAX_OF_CAUSE) own.unshift(own.splice(0, 2).reduce(unite));
    this.#gaps = [...this.#gaps.filter((gap) => gap.cause !== cause), ...own].sort((a, b) => a.since - b.since);
    this.#save();
  }

  /** With a full disk, the gaps stay in memory until the next change. */
  #save(): void {
    const text = JSON.stringify(this.#gaps);
    if (text === this.#saved) return;
    try {
      mkdirSync(this.folder, { recursive: true });
      writeFileSync(`${this.#file}.next`, text, { flush: true });
      renameSync(`${this.#file}.next`, this.#file);
      this.#saved = text;
    } catch (error) {
      reportIfUnexpected(error);
    }
  }
}
