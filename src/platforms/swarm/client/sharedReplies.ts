/** Sends a read only once for all who share a connection's `replies`, until this window changes something. */
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { CallName, StreamName } from '../../../protocol';

const SHARED: readonly string[] = ['status', 'apps', 'readPlan', 'config'] satisfies CallName[];
/** They change nothing, but each one needs a new answer. */
const READ_ONLY: readonly string[] = ['checkApp', 'checkChange', 'visitApp'] satisfies CallName[];

/** Counts all other requests when they end. One that has failed may still have taken effect. */
let changes = 0;

export function sendOnce<T>(
  { endpoint, replies }: NodeConnection,
  name: CallName | StreamName,
  input: object,
  send: () => Promise<T>,
): Promise<T> {
  if (!SHARED.includes(name)) return READ_ONLY.includes(name) ? send() : send().finally(() => (changes += 1));
  if (replies === undefined) return send();
  const key = JSON.stringify([changes, endpoint.clusterId, endpoint.name, name, input]);
  const reply = (replies.get(key) as Promise<T> | undefined) ?? send();
  replies.set(key, reply);
  reply.catch(() => replies.delete(key));
  return reply;
}
