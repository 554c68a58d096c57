import type { Run, Step } from './step';

export interface SettingValues {
  readonly domain?: string;
  /** PEM. The key with which the platform itself logs in to the nodes. */
  readonly privateKey?: string;
}

/** What Configure Platform reads and changes. */
export interface Settings {
  /** Without a domain on the cluster, the one that it would get. */
  read(run: Run): Promise<SettingValues & { readonly domain: string }>;
  /** Values that are not given stay; missing ones are filled in. */
  steps(changes: SettingValues): Step[];
  /** Whether the platform has a `privateKey`. */
  readonly hasKey: boolean;
}
