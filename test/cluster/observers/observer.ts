import type { TestContext } from 'node:test';
import type { Container } from '../../../src/providers/local/containers';

/** What has happened to the cluster. */
export interface Outage {
  /** In a power cut, the others have lost their power too, and boot at once. */
  readonly kind: 'kill' | 'split' | 'powerCut';
  /** When it began, in milliseconds since the epoch. */
  readonly since: number;
  /** When all of its nodes were lost, which takes a moment. */
  readonly completeAt: number;
  /** The nodes that are powered off, or cut off from the others. */
  readonly lost: readonly Container[];
  readonly others: readonly Container[];
  /** Whether the others are a majority. */
  readonly hasQuorum: boolean;
  /** Whether Swarm's leader is among the lost nodes. */
  readonly isLeaderLost: boolean;
}

/**
 * Watches one promise through all outages. The checks of all observers run at the same time, so that their waits overlap, and each
 * is reported as a test of its own.
 */
export interface Observer {
  /** The title of its tests. */
  readonly promise: string;
  /** Is called just before the nodes are lost. */
  before?(outage: Omit<Outage, 'since' | 'completeAt'>): void;
  /** The nodes stay lost until this check of every observer has ended. */
  during?(outage: Outage, t: TestContext): Promise<void>;
  /** Runs when the nodes have been powered on, reconnected or replaced. They may still be starting. */
  after?(outage: Outage, t: TestContext): Promise<void>;
  /** Runs after the last outage, for one observer at a time. */
  atEnd?(t: TestContext): Promise<void>;
  stop?(): void | Promise<void>;
}
