import type { PublicKey } from '../model/publicKey';
import type { NodeConnection } from './nodeConnection';
import type { Run } from './step';

export interface GitKey extends PublicKey {
  /** Milliseconds since the epoch. */
  readonly addedAt: number;
}

export interface GitAccess {
  /** The public line that all nodes show. */
  readonly hostKey: string;
  readonly keys: readonly GitKey[];
}

/** Takes `git push` from the users' own git, on every node. Each call can be repeated, and resolves with the state after it. */
export interface GitServer {
  readonly user: string;
  readonly port: number;
  /** Whether another program listens on the port. */
  isPortTaken(node: NodeConnection, signal: AbortSignal): Promise<boolean>;
  read(run: Run): Promise<GitAccess>;
  addKey(run: Run, key: PublicKey): Promise<GitAccess>;
  removeKey(run: Run, fingerprint: string): Promise<GitAccess>;
}
