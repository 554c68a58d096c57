/** Which apps turn strangers away, because they have a password or are closed for maintenance. `gateRules.ts` has HAProxy's part. */
import { createHash, randomBytes } from 'node:crypto';
import { hasGate } from '../../core/model/apps/modes';
import type { AppRecord } from '../cluster/appRecord';
import type { ModesRecord } from '../cluster/modesRecord';
import type { Report } from '../cluster/peers';

export type Gate = Pick<ModesRecord, 'password' | 'maintenance' | 'gateChangedAt'>;

export const gateOf = ({ modes }: Pick<AppRecord, 'modes'>): Gate | undefined =>
  hasGate(modes)
    ? { password: modes?.password, maintenance: modes?.maintenance, gateChangedAt: modes?.gateChangedAt }
    : undefined;

/** Apps and their logs see the cookie, so it has only a hash of the password. That is generated, and too long to be guessed from it. */
const hashOf = (password: string): string =>
  createHash('sha256').update(password).digest('hex').slice(0, 32).toUpperCase();
/** The same, as converters of HAProxy. */
export const TO_HASH = 'sha2(256),bytes(0,16),hex';

/** The value of the cookie that lets a request through. In a closed site, the password is not enough. */
export const tokenOf = (gate: Gate | undefined): string | undefined =>
  gate?.maintenance?.key ?? (gate?.password && hashOf(gate.password.text));

export const newKey = (): string => randomBytes(16).toString('hex').toUpperCase();

export const gateChangedAt = ({ modes, createdAt = 0 }: Pick<AppRecord, 'modes' | 'createdAt'>): number =>
  modes?.gateChangedAt ?? createdAt;

/** For this node's report. */
export const listGates = (apps: readonly AppRecord[]): NonNullable<Report['gates']> =>
  apps.flatMap((app) => (hasGate(app.modes) ? { app: app.name, changedAt: gateChangedAt(app) } : []));

/** No link has its key. */
const UNKNOWN_GATE: ModesRecord = { maintenance: { since: 0, key: newKey() } };

/**
 * A node that returns routes by its old copy of the records until Swarm has taken it back. So it closes each app for which another node
 * reports a newer gate. That report is also the one from which it learns where the app's processes are.
 */
export function withMissedGates(apps: readonly AppRecord[], reports: readonly Pick<Report, 'gates'>[]): AppRecord[] {
  const reported = reports.flatMap(({ gates = [] }) => gates);
  return apps.map((app) =>
    reported.some((each) => each.app === app.name && each.changedAt > gateChangedAt(app))
      ? { ...app, modes: UNKNOWN_GATE }
      : app,
  );
}
