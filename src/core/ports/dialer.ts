import type { Duplex } from 'node:stream';

/** Opens a byte stream to a public address and port of a droplet. The practice cloud has its own implementation. */
export interface Dialer {
  connect(address: string, port: number, signal: AbortSignal): Promise<Duplex>;
  /**
   * Whether the machine answers at its SSH port, even with a refusal. The kernel answers at once, also while programs wait
   * for memory. Rejects with the signal's reason.
   */
  probe(address: string, signal: AbortSignal): Promise<boolean>;
  /** The address at which other programs on this computer, such as ssh, reach the port. Absent: the address itself. */
  locate?(
    address: string,
    port: number,
    signal?: AbortSignal,
  ): Promise<{ readonly host: string; readonly port: number }>;
}
