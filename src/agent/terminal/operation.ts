import type { Agent } from '../apps/agent';
import type { AppRecord } from '../cluster/appRecord';
import type { State } from '../cluster/state';
import type { Stream } from '../stream';

/** A command for one app, whose key may operate apps. */
export interface Operation {
  readonly agent: Agent;
  /** Its `by` names the key. */
  readonly stream: Stream;
  readonly state: State;
  readonly app: AppRecord;
  readonly fingerprint: string;
}
