import type { ActiveFault, Fault } from '../../../practice/src/protocol';

/** Simulated failures. Only practice clouds have them. */
export interface FaultApi {
  list(signal?: AbortSignal): Promise<ActiveFault[]>;
  add(fault: Fault, signal?: AbortSignal): Promise<ActiveFault>;
  /** Ends one failure, or all if `id` is omitted. Succeeds if it has already ended. */
  remove(id?: string, signal?: AbortSignal): Promise<void>;
}
