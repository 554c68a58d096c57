/** The ways in which a process of an app misbehaves, each with the words that the tree and the log use. */
export const INCIDENT_WORDS = {
  outOfMemory: 'out of memory',
  processor: 'overloads the processor',
  processIds: 'too many processes or threads',
  disk: 'filled the disk',
  unhealthy: 'failed its health check',
  crashed: 'crashed',
  lostFolder: 'lost its shared folder',
} as const;
export type IncidentKind = keyof typeof INCIDENT_WORDS;

export interface AppIncident {
  readonly kind: string;
  /** `web.2`. */
  readonly process: string;
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly detail: string;
}

/** A newer agent may report a kind that is unknown here. */
export const describeIncident = (kind: string): string =>
  Object.hasOwn(INCIDENT_WORDS, kind) ? INCIDENT_WORDS[kind as IncidentKind] : kind;

/** The editor has no command for a restart. */
export const howToRestart = (app: string): string =>
  `run "deis ps:restart -a ${app}" in a terminal, or scale the app to 0 and back`;
