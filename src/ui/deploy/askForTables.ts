import type { Edit, Line, Plan } from '../../core/deploy/guess/plan/plan';
import { choose } from '../dialogs';

/** Resolves with the edit that answers the question. Undefined: the user has cancelled. */
export async function askForTables(
  { lines }: Plan,
  { id, app, sources }: Line & { kind: 'whichTables' },
): Promise<readonly [id: string, edit: Edit] | undefined> {
  const candidates = lines.filter(
    (line) => line.kind === 'tables' && line.app === app && sources.includes(line.source),
  );
  const items = [
    ...candidates.map((line) => ({ label: line.source, detail: line.text, id: line.id, isChosen: true })),
    { label: 'None of These', detail: 'The database stays empty', id, isChosen: false },
  ];
  const chosen = await choose(items, {
    title: `What creates the tables of ${app}?`,
    placeHolder: 'Choose the one that is up to date',
  });
  return chosen && [chosen.id, { isChosen: chosen.isChosen }];
}
