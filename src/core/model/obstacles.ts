import type { Remedy } from './errors';

export interface Obstacle {
  readonly message: string;
  readonly remedy?: Remedy;
  /** The user may accept a warning. Any other obstacle stops the plan. */
  readonly isWarning: boolean;
}

/** The result of one check: a row in the plan document. */
export interface Verdict {
  /** "Region". */
  readonly subject: string;
  /** "nyc3". */
  readonly name: string;
  readonly state: 'available' | 'missing' | 'unknown';
  /** The source that is used, or why the state is unknown. */
  readonly detail?: string;
  /** Empty when the state is unknown: one warning covers all unknown checks. */
  readonly obstacles: readonly Obstacle[];
  /** The platform's own downloads are unavailable, so choosing another platform would avoid the obstacle. */
  readonly rulesOutPlatform?: boolean;
}

export const obstacle = (message: string, remedy?: Remedy): Obstacle => ({
  message,
  isWarning: false,
  ...(remedy === undefined ? {} : { remedy }),
});
export const warning = (message: string, remedy?: Remedy): Obstacle => ({
  ...obstacle(message, remedy),
  isWarning: true,
});
