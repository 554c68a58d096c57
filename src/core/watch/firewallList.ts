import type { Firewall } from '../model/machines/cloud';
import type { ProviderName } from '../model/machines/providers';
import type { Provider } from '../ports/provider';
import type { UserTime } from './pollInterval';
import { partOf } from '../ports/cloud';

const INTERVAL_MS = 60_000;

interface Reading {
  readonly at: number;
  readonly firewalls: Promise<readonly Firewall[]>;
}

/** Caches the firewalls of each account: one list call a minute for all clusters, and one more after a change. */
export class FirewallList {
  readonly #readings = new Map<ProviderName, Reading>();

  constructor(private readonly time: UserTime) {}

  /** Forces a new call, after an operation or for a refresh. */
  expire(name: ProviderName): void {
    this.#readings.delete(name);
  }

  /** Rejects like the last call until the next one is due. */
  async read(name: ProviderName, provider: Provider, signal: AbortSignal): Promise<readonly Firewall[]> {
    const last = this.#readings.get(name);
    if (last !== undefined && this.time.now() - last.at < INTERVAL_MS) {
      return await last.firewalls;
    }
    const reading = { at: this.time.now(), firewalls: partOf(provider, 'firewalls').listFirewalls(signal) };
    this.#readings.set(name, reading);
    return await reading.firewalls;
  }
}
