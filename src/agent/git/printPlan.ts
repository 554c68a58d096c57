import { folderReader } from '../../adapters/folder/folderReader';
import { makePlan } from '../../core/deploy/plan/makePlan';
import { readFacts } from '../../core/deploy/plan/readFacts';
import type { ExistingApp, Note } from '../../core/deploy/plan/plan';
import { listEdited } from '../../core/deploy/plan/laterEdits';
import { joinNames } from '../../core/model/format';
import type { KeptPlan } from '../../core/model/keptPlan';
import { fallBackTo } from '../system/unexpected';

const indented = ({ text, source }: Note): string =>
  `  - ${text}${source === '' ? '' : ` (${source})`}`.replaceAll(/\p{Cc}/gu, ' ');

/** What the editor would offer before the app's first release, beyond what the push does itself. */
export async function describeOffer(folder: string, app: string, found: ExistingApp): Promise<string[]> {
  const { lines, refusals } = makePlan(await readFacts(folderReader, folder, 'Dockerfile'), {
    app,
    existing: new Map([[app, found]]),
  });
  const offered = lines.filter((line) => {
    const isInProcfile =
      'command' in line && line.command === undefined && (line.kind === 'release' || line.type === 'web');
    return line.isChosen && !line.isDone && !isInProcfile;
  });
  return [
    ...(offered.length === 0
      ? []
      : ['A push applies no plan. Before a first release, Deploy This Folder in VS Code would offer:']),
    ...offered.map(indented),
    ...(refusals.length === 0 ? [] : ["What won't work:"]),
    ...refusals.map(indented),
  ];
}

/** What Deploy This Folder would do beyond this push. */
export async function describeOmissions(folder: string, app: string, kept: KeptPlan): Promise<string[]> {
  const others = Object.keys(kept.apps).filter((name) => name !== app);
  // It is only advice, so it must not fail the push.
  const edited = await readFacts(folderReader, folder)
    .then((facts) => listEdited(facts, kept, app))
    .catch(fallBackTo([]));
  const advice = 'Run Deploy This Folder in VS Code for that.';
  return [
    ...(others.length === 0 ? [] : [`This push has not deployed ${joinNames(others)} of the same folder. ${advice}`]),
    ...(edited.length === 0
      ? []
      : [`The files have changed ${joinNames(edited)}, which a push does not apply. ${advice}`]),
  ];
}
