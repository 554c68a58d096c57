import type * as v from 'valibot';
import { ignoreMissing, readDocker } from '../docker/api';
import { now, SECOND } from '../system/timing';
import { Config, RECORD } from './recordStore';
import { listRecords, parseState, type State } from './state';

/** A change whose event is lost is found after this time. */
const LIST_MS = 10 * SECOND;
/** With more changes, the list is cheaper. */
const MAX_SINGLE_READS = 5;

type Configs = v.InferOutput<typeof Config>[];

const versionsOf = (configs: Configs): string =>
  configs
    .map(({ ID, Spec }) => `${ID} ${Spec.Labels[RECORD]}`)
    .sort()
    .join();

/** Reads the records for a loop. Between two whole lists, it reads only those that Docker's events have named. */
export class StateReader {
  readonly #named = new Set<string>();
  #last: { readonly configs: Configs; readonly state: State } | undefined;
  #listedAt = -Infinity;
  /** False until the first event, and from a change without an event until the next one. */
  #areEventsComing = false;

  constructor(private readonly idleMs: number) {}

  noteEvent(configId: string): void {
    this.#named.add(configId);
    this.#areEventsComing = true;
  }

  async read(mayFollowEvents: boolean): Promise<State> {
    const last = this.#last;
    const named = [...this.#named];
    const listedAt = this.#listedAt;
    this.#named.clear();
    // After a failure, the next read is a list.
    this.#listedAt = -Infinity;
    const isListDue = !this.#areEventsComing || now() - listedAt >= LIST_MS || named.length > MAX_SINGLE_READS;
    if (last === undefined || !mayFollowEvents || isListDue) return await this.#list(named);
    const read = await Promise.all(
      named.map((id) => readDocker(Config, `/configs/${id}`, { idleMs: this.idleMs }).catch(ignoreMissing)),
    );
    this.#listedAt = listedAt;
    if (named.length === 0) return last.state;
    // A record that was removed and created again has a new id, and the event for the old one may be on its way.
    const fresh = read.flatMap((config) => (config !== undefined && RECORD in config.Spec.Labels ? config : []));
    const others = last.configs.filter(
      ({ ID, Spec }) => !named.includes(ID) && fresh.every((each) => each.Spec.Name !== Spec.Name),
    );
    return this.#keep([...others, ...fresh]);
  }

  async #list(named: readonly string[]): Promise<State> {
    const configs = await listRecords(this.idleMs);
    this.#listedAt = now();
    const last = this.#last;
    if (last !== undefined && versionsOf(configs) === versionsOf(last.configs)) return last.state;
    if (named.length + this.#named.size === 0) this.#areEventsComing = false;
    return this.#keep(configs);
  }

  #keep(configs: Configs): State {
    this.#last = { configs, state: parseState(configs) };
    return this.#last.state;
  }
}
