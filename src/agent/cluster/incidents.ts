import type { IncidentKind } from '../../core/model/apps/health';
import type { Incident } from '../../protocol';
import { log, MINUTE } from '../system/timing';

const KEEP_MS = 60 * MINUTE;
/** The limit applies to each app and kind, so that a crash loop does not push out the incidents of other apps. */
const MAX_KEPT = 10;
const MAX_DETAIL = 500;

/** What has gone wrong with the processes on this node in the last hour. Other nodes, the tree and the app's log read it. */
export class Incidents {
  /** Not called when an incident is only renewed. */
  onNew: (incident: Incident) => void = () => undefined;
  #list: Incident[] = [];

  /** Oldest first. */
  get list(): Incident[] {
    return this.#list.filter(({ at }) => Date.now() - at < KEEP_MS);
  }

  /** Call it before ending the process, so that its end is not taken for a crash. Repeating it renews the incident. */
  add(process: Omit<Incident, 'kind' | 'at' | 'detail'>, kind: IncidentKind, detail: string): void {
    const { id, app, type, number, version } = process;
    const { list } = this;
    const alike = list.filter((each) => each.app === app && each.kind === kind);
    const repeated = alike.find((each) => each.id === id);
    if (repeated === undefined) log(`${app} ${type}.${number}: ${kind}`);
    const dropped = repeated ?? alike.at(-MAX_KEPT);
    const added = { id, app, type, number, version, kind, at: Date.now(), detail: detail.slice(0, MAX_DETAIL) };
    this.#list = [...list.filter((each) => each !== dropped), added];
    if (repeated === undefined) this.onNew(added);
  }
}
