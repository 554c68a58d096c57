/** Notices the losses that concern the logs of all apps: a node that has left the cluster, and a sudden stop of this one. */

import { mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ClusterView } from '../cluster/clusterView';
import { MINUTE } from '../system/timing';
import { TRAFFIC_FOLDER, type TrafficStore } from './trafficStore';

export class LossWatch {
  #members: string[];
  /** When an agent that did not stop in good order was last known to run. */
  #lastSeen: number | undefined;

  /** `sign` exists while an agent runs. Create this before the view's first refresh, when it still has the stored members. */
  constructor(
    private readonly view: Pick<ClusterView, 'known' | 'hasQuorum'>,
    private readonly store: Pick<TrafficStore, 'addGapToAll'>,
    private readonly sign = `${TRAFFIC_FOLDER}/running`,
  ) {
    this.#members = view.known.members.map(({ id }) => id);
    this.#lastSeen = statSync(sign, { throwIfNoEntry: false })?.mtimeMs;
  }

  run(): void {
    // A power cut also loses what the kernel has not written yet.
    if (this.#lastSeen !== undefined)
      this.store.addGapToAll({ cause: 'stopped', since: this.#lastSeen - MINUTE, until: Date.now() });
    this.#lastSeen = undefined;

    if (this.view.hasQuorum) {
      const members = this.view.known.members.map(({ id }) => id);
      if (this.#members.some((id) => !members.includes(id)))
        this.store.addGapToAll({ cause: 'nodeRemoved', since: 0, until: Date.now() });
      this.#members = members;
    }
    mkdirSync(path.dirname(this.sign), { recursive: true });
    writeFileSync(this.sign, '');
  }

  stop(): void {
    rmSync(this.sign, { force: true });
  }
}
