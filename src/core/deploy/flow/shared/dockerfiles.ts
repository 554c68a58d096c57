/** The Dockerfiles that a deploy writes into the user's folder. */
import { invalidInput } from '../../../model/errors';
import type { ClusterSnapshot } from '../../../model/cluster/snapshot';
import { writeDraft, type WrittenDraft } from '../../drafts/writeDraft';
import type { Flow } from './flow';

/** By app. */
export type Drafts = ReadonlyMap<string, WrittenDraft>;

/** A draft that no user has seen must not take the place of a Dockerfile of the user's. */
async function refuseReplacing(
  { display, plans }: Flow,
  cluster: ClusterSnapshot,
  app: string,
  { folder, draft }: WrittenDraft,
): Promise<void> {
  const hasOwn = await display.step(`Reading the plan of ${app}`, (context) =>
    plans.hasOwnDockerfile(cluster.id, app, draft.dockerfile, context),
  );
  if (hasOwn)
    throw invalidInput(
      `Nothing was deployed. ${app} is built from a Dockerfile that ${folder} lacks. Bring that back, or run Deploy This Folder in VS Code to write a new one.`,
    );
}

export async function writeMissing(flow: Flow, cluster: ClusterSnapshot | undefined, drafts: Drafts): Promise<void> {
  if (cluster !== undefined && !flow.questions.hasUser)
    for (const [app, draft] of drafts) await refuseReplacing(flow, cluster, app, draft);
  // Two apps may be built from one folder.
  for (const [folder, { draft }] of new Map([...drafts.values()].map((each) => [each.folder, each]))) {
    await writeDraft(folder, draft);
    await flow.display.wroteFile?.(folder, draft.file);
  }
}
