import type { Run, Step } from './step';

/** What Repair Cluster finds: noun phrases such as `swap on deis-2`, for a list. */
export interface Findings {
  /** What Repair Cluster restores. */
  readonly missing: readonly string[];
  /** What it can't check or restore now: each a sentence with the reason. */
  readonly left: readonly string[];
  /** The number of routers, if the last ones are missing: the owner may have removed them on purpose. */
  readonly routersToKeep?: number;
}

/** One thing that Repair Cluster checks. Each part relies on the ones before it. */
export interface Part {
  readonly id: string;
  /** Shown as progress: "Restore the cloud firewall". */
  readonly title: string;
  readonly needsQuorum: boolean;
  /** Reads only. */
  find(run: Run): Promise<Findings>;
  /** Adds what is missing. Resolves when it works. */
  restore(run: Run): Promise<void>;
}

/** What Repair Cluster restores on the platform. */
export interface Repairs {
  readonly parts: readonly Part[];
  /** The parts that need quorum, as in "Can't check …". */
  readonly subject: string;
  /** The program that these parts ask, as in "… does not answer". */
  readonly asks: string;
  /** Makes the present number of routers the wanted one. Absent: the user can't choose a number. */
  readonly keepRouters?: Step;
}
