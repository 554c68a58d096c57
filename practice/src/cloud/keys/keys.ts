import { fingerprintOf } from './fingerprint';
import type { Timeline } from '../../ports';
import type { KeyRecord } from '../records';
import { notFound, unprocessable } from '../refusal';
import type { CloudStore } from '../store';

/** DigitalOcean does not know a new key everywhere at once. Users have measured about nine seconds. */
const READABLE_MS = 5_000;
const USABLE_MS = 9_000;

/** SSH keys of an account, found by id or by fingerprint. */
export class Keys {
  constructor(
    private readonly store: CloudStore,
    private readonly timeline: Pick<Timeline, 'now' | 'after'>,
  ) {}

  list(account: string): KeyRecord[] {
    return this.store.data.keys.filter((key) => key.account === account);
  }

  find(account: string, reference: string | number): KeyRecord | undefined {
    return this.list(account).find((key) => String(key.id) === String(reference) || key.fingerprint === reference);
  }

  /** For a new droplet. */
  findUsable(account: string, reference: string | number): KeyRecord | undefined {
    const key = this.find(account, reference);
    return key !== undefined && this.#ageOf(key) >= USABLE_MS ? key : undefined;
  }

  read(account: string, reference: string): KeyRecord {
    const key = this.get(account, reference);
    if (this.#ageOf(key) < READABLE_MS) throw notFound();
    return key;
  }

  #ageOf({ createdAt = -Infinity }: KeyRecord): number {
    return this.timeline.now() - createdAt;
  }

  get(account: string, reference: string): KeyRecord {
    const key = this.find(account, reference);
    if (key === undefined) throw notFound();
    return key;
  }

  create(account: string, request: { name: string; publicKey: string }): KeyRecord {
    if (request.name.trim() === '') throw unprocessable("Name can't be blank");
    const fingerprint = fingerprintOf(request.publicKey);
    if (fingerprint === undefined) {
      throw unprocessable('Key invalid, key should be of the format `type key [comment]`');
    }
    if (this.find(account, fingerprint) !== undefined) throw unprocessable('SSH Key is already in use on your account');
    const { name, publicKey } = request;
    const key: KeyRecord = {
      id: this.store.nextId(),
      account,
      name,
      publicKey: publicKey.trim(),
      fingerprint,
      createdAt: this.timeline.now(),
    };
    this.store.data.keys.push(key);
    // At the highest speed, time passes only while something is waited for.
    this.timeline.after(USABLE_MS, () => undefined);
    this.store.changed();
    return key;
  }

  rename(account: string, reference: string, name: string): KeyRecord {
    const key = this.get(account, reference);
    key.name = name;
    this.store.changed();
    return key;
  }

  delete(account: string, reference: string): void {
    const key = this.get(account, reference);
    this.store.data.keys = this.store.data.keys.filter((other) => other !== key);
    this.store.changed();
  }
}
