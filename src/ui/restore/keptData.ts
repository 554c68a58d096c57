/** The dialogs about the data that restores keep on the nodes. */
import { UNDO_HOURS } from '../../core/defaults/restore';
import { formatAge, formatSize } from '../../core/model/format';
import type { KeptData, Shortage } from '../../core/model/data/restore';
import type { FoundApp } from '../calls/findApp';
import { databaseCommand } from '../calls/findData';
import { choose, chooseSeveral, confirm, showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { count } from '../words';
import { describeContents, oneLine } from './describeReview';

const NAMED = 10;

/** With seconds, because restores may follow each other quickly. */
const timeOf = ({ keptAt }: KeptData): string =>
  new Date(keptAt).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'medium' });

/** Completes "Replace the data with …". */
export const titleOf = (kept: KeptData): string =>
  kept.kind === 'replaced' ? `the data that it had until ${timeOf(kept)}` : oneLine(kept.title ?? 'the loaded data');

const labelOf = (kept: KeptData): string =>
  `${kept.app} · ${kept.kind === 'replaced' ? 'in use until' : 'loaded'} ${timeOf(kept)}`;

function itemOf(kept: KeptData) {
  const { kind, keptAt, bytes, contents } = kept;
  const age = Date.now() - keptAt;
  const left = `deleted in ${formatAge(UNDO_HOURS * 3_600_000 - age)}`;
  return {
    label: labelOf(kept),
    description: [formatSize(bytes), ...(contents === undefined ? [] : [describeContents(contents)])].join(' · '),
    detail:
      kind === 'replaced' ? `Replaced ${formatAge(age)} ago · ${left}` : `Never in use · ${left} · ${titleOf(kept)}`,
    kept,
  };
}

const readKept = async ({ core, cluster, app }: FoundApp): Promise<readonly KeptData[]> =>
  (
    await withProgress(`Reading the kept data of ${app}`, (context) =>
      core.ask(cluster.id, 'databases', 'listKeptData', { app }, context),
    )
  ).kept;

const tellNone = ({ cluster, app }: FoundApp): void =>
  void showInfo(`No data of ${app} on ${cluster.name} is kept from a restore in the last ${UNDO_HOURS} hours.`);

export async function chooseKept(found: FoundApp): Promise<KeptData | undefined> {
  const kept = await readKept(found);
  if (kept.length === 0) {
    tellNone(found);
    return undefined;
  }
  return (await choose(kept.map(itemOf), { title: `Which data should ${found.app} on ${found.cluster.name} get?` }))
    ?.kept;
}

export const deleteKept = ({ core, cluster }: FoundApp, ids: readonly string[]): Promise<unknown> =>
  withProgress(`Deleting kept data on ${cluster.name}`, (context) =>
    core.ask(cluster.id, 'databases', 'deleteKeptData', { ids }, context),
  );

/** Nothing is selected at first, because the oldest data may be the only copy of the live data. True if something was deleted. */
async function askToDelete(found: FoundApp, kept: readonly KeptData[], title: string): Promise<boolean> {
  const chosen = await chooseSeveral(kept.map(itemOf), { title, placeHolder: 'Select the data to delete' });
  if (chosen === undefined || chosen.length === 0) return false;
  const detail = [
    ...chosen.slice(0, NAMED).map(({ label, description }) => `•  ${label} · ${description}`),
    ...(chosen.length > NAMED ? [`and ${chosen.length - NAMED} more`] : []),
    "\nYou can't undo this. Rows that an app wrote after its last backup may exist nowhere else.",
  ].join('\n');
  const question = `Permanently delete ${count(chosen.length, 'kept database')} on ${found.cluster.name}?`;
  if (!(await confirm(question, detail, 'Delete'))) return false;
  await deleteKept(
    found,
    chosen.map((item) => item.kept.id),
  );
  return true;
}

export const askForRoom = (found: FoundApp, { lackingBytes, kept }: Shortage): Promise<boolean> =>
  askToDelete(
    found,
    kept,
    `The restore needs at least ${formatSize(lackingBytes)} more disk space on ${found.cluster.name}`,
  );

export const showKeptData = databaseCommand({ verb: 'show the kept data of' }, async (found, call) => {
  const kept = await readKept(found);
  if (call.by === 'apiCaller') return kept;
  if (kept.length === 0) tellNone(found);
  else await askToDelete(found, kept, `Data that restores of ${found.app} have kept on ${found.cluster.name}`);
  return undefined;
});
