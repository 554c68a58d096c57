/** Compares the app's data with kept data, before the switch to it. */
import {
  TABLE_CHANGES,
  type Contents,
  type RestoreReview,
  type RowCount,
  type TableChange,
} from '../../../core/model/data/restore';
import { findKept } from './keptData';
import { readReport } from './loadReport';
import { readTableRows, sumUp, type TableRows } from './tableRows';
import { reportIfUnexpected } from '../../system/unexpected';

const MAX_TABLES = 5_000;
/** Two estimates of the same table differ by about this much. */
const ESTIMATE_ERROR = 0.02;

function changeOf(before: RowCount | undefined, after: RowCount | undefined): TableChange['change'] {
  if (after === undefined) return 'gone';
  if (before === undefined) return 'new';
  const accuracies = [before.accuracy, after.accuracy];
  if (accuracies.includes('unknown')) return 'uncertain';
  const margin = accuracies.includes('estimate') ? before.rows * ESTIMATE_ERROR : 0;
  if (Math.abs(after.rows - before.rows) <= margin) return 'same';
  return after.rows < before.rows ? 'fewer' : 'more';
}

const differenceOf = ({ before, after }: TableChange): number => Math.abs((before?.rows ?? 0) - (after?.rows ?? 0));

function compare(old: TableRows, restored: TableRows): Pick<RestoreReview, 'tables' | 'changes'> {
  const tables = [...new Set([...old.keys(), ...restored.keys()])]
    .map((name): TableChange => {
      const before = old.get(name);
      const after = restored.get(name);
      return { name, change: changeOf(before, after), before, after };
    })
    .sort(
      (a, b) => TABLE_CHANGES.indexOf(a.change) - TABLE_CHANGES.indexOf(b.change) || differenceOf(b) - differenceOf(a),
    );
  const changes: Partial<Record<TableChange['change'], number>> = {};
  for (const { change } of tables) changes[change] = (changes[change] ?? 0) + 1;
  return { tables: tables.slice(0, MAX_TABLES), changes };
}

/** Data that can't be read may be the very reason for the restore. */
const tryToRead = (database: string, signal: AbortSignal, countMs?: number): Promise<TableRows | undefined> =>
  readTableRows(database, signal, countMs).catch((error: unknown) => {
    signal.throwIfAborted();
    reportIfUnexpected(error);
    return undefined;
  });

export async function readContents(
  database: string,
  signal: AbortSignal,
  countMs?: number,
): Promise<Contents | undefined> {
  const tables = await tryToRead(database, signal, countMs);
  return tables && sumUp(tables);
}

export async function review(name: string, id: string, signal: AbortSignal): Promise<Omit<RestoreReview, 'basis'>> {
  const { notes, missing, wontWork } = await readReport(await findKept(name, id));
  const restored = await readTableRows(id, signal);
  const old = await tryToRead(name, signal);
  return {
    before: old && sumUp(old),
    after: sumUp(restored),
    ...compare(old ?? new Map(), restored),
    notes: [...wontWork, ...notes],
    missing,
    wontWork,
  };
}
