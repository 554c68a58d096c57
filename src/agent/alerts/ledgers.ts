/** The cluster's ledger is in Swarm. A lost quorum can't be stored there, so each node has a ledger of its own for it. */
import * as v from 'valibot';
import { ALERTS_NAME, AlertsRecord, EMPTY_LEDGER, Ledger } from '../cluster/alertsRecord';
import { claimOnce } from '../cluster/once';
import { ignoreMissing } from '../docker/api';
import { readIfPresent, replaceFile, STATE_FOLDER } from '../system/files';
import { reportIfUnexpected } from '../system/unexpected';

/** Stores and returns the result of `edit`, unless that is undefined. */
export type ChangeLedger = (edit: (ledger: Ledger) => Ledger | undefined) => Promise<Ledger | undefined>;

/** Does nothing if alerts have been turned off. */
export const changeRecord = (
  edit: (record: AlertsRecord) => AlertsRecord | undefined,
): Promise<AlertsRecord | undefined> => claimOnce(ALERTS_NAME, AlertsRecord, edit).catch(ignoreMissing);

export const sharedLedger =
  (change: typeof changeRecord): ChangeLedger =>
  async (edit) => {
    const changed = await change((record) => {
      const ledger = edit(record.ledger);
      return ledger && { ...record, ledger };
    });
    return changed?.ledger;
  };

export interface OwnLedger {
  readonly read: () => Ledger;
  readonly change: ChangeLedger;
}

export async function openOwnLedger(): Promise<OwnLedger> {
  const file = `${STATE_FOLDER}/alerts.json`;
  const stored = v.fallback(v.pipe(v.string(), v.parseJson(), Ledger), EMPTY_LEDGER);
  let ledger: Ledger = v.parse(stored, await readIfPresent(file).catch(reportIfUnexpected));
  return {
    read: () => ledger,
    async change(edit) {
      const next = edit(ledger);
      if (next === undefined) return undefined;
      ledger = next;
      // A full disk must not stop the message.
      await replaceFile(file, JSON.stringify(next), 0o600).catch(reportIfUnexpected);
      return next;
    },
  };
}
