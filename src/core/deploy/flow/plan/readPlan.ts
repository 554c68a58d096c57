/** Reads a folder and its apps, and makes their plan with the choices that are remembered. It changes nothing. */
import type { KeptPlan } from '../../../model/keptPlan';
import type { ClusterSnapshot } from '../../../model/snapshot';
import type { FolderSource } from '../../../ports/apps';
import { findRenames } from '../../guess/merge/renames';
import { situationOf } from '../../guess/plan/earlierPlans';
import { makePlan } from '../../guess/plan/makePlan';
import { chooseFolders, type Edits, type Line, type Plan, type Situation } from '../../guess/plan/plan';
import { arrange } from '../../guess/plan/rules/arrange';
import { describeObstacle } from '../../guess/plan/text/refusals';
import type { Folder, FolderRequest, Proposal } from '../shared/deployment';
import { findSource } from '../shared/findSource';
import type { Flow } from '../shared/flow';
import { recallPlan } from '../shared/keptPlans';

export async function readFiles(
  { display, plans, questions }: Flow,
  given: FolderSource,
): Promise<Omit<Folder, 'app'>> {
  for (let source = given; ;) {
    const { folder, dockerfile } = source;
    const facts = await display.step('Reading the folder', () => plans.readFolder(folder, dockerfile));
    const { parts, obstacles } = arrange(facts, { app: '', existing: new Map() });
    const { build } = parts[0];
    const refusals = obstacles.map(describeObstacle);
    const other =
      build?.problem === undefined ? undefined : await questions.chooseDockerfile(build.folder, { ...facts, refusals });
    if (other === undefined) return { source, facts };
    source = other;
  }
}

/** `given` has been read already. */
export async function readFolder(
  flow: Flow,
  request: FolderRequest & { readonly app: string },
  given?: Omit<Folder, 'app'>,
): Promise<Folder> {
  const { app } = request;
  const meant = await findSource(flow, { ...request, source: given?.source ?? request.source }, app);
  const isSame = meant.folder === given?.source.folder && meant.dockerfile === given.source.dockerfile;
  return { app, ...(isSame ? given : await readFiles(flow, meant)) };
}

/** A plan of version 0.4.0 has no parts. */
const situationOfRunning = (kept: KeptPlan) =>
  situationOf('/app' in kept.parts ? kept : { ...kept, parts: kept.choices });

/** What the user has left out stays out, and so does what a released app has lost since. */
function recallEdits({ lines, isReleased }: Plan, lastApplied: KeptPlan | undefined): Edits {
  const unfinished = lines.flatMap((line) => (line.kind === 'app' && line.exists && !line.isDone ? line.app : []));
  const staysOut = ({ id, isDone, kind, app }: Line): boolean => {
    const wasChosen = lastApplied?.choices[id];
    if (isDone || kind === 'dockerfile' || wasChosen === undefined) return false;
    return !wasChosen || (isReleased && !unfinished.includes(app));
  };
  return new Map(lines.filter(staysOut).map(({ id }) => [id, { isChosen: false }]));
}

/** What the cluster has of the folder. */
async function readSituation(
  flow: Flow,
  cluster: ClusterSnapshot,
  { app, facts }: Folder,
  lastApplied: KeptPlan | undefined,
): Promise<Situation> {
  const { display, plans, questions } = flow;
  const apps = await display.step(`Reading the apps of ${cluster.name}`, ({ signal }) =>
    plans.readApps(cluster.id, app, signal),
  );
  const { renamed, doubtful } = findRenames(facts, lastApplied, apps);
  const isRenamed = doubtful !== undefined && (await questions.isRenamed(doubtful.app, doubtful.service));
  return {
    app,
    ...apps,
    renamed: isRenamed ? doubtful.renamed : renamed,
    agreedIds: Object.entries(lastApplied?.parts ?? {}).flatMap(([id, isAgreed]) => (isAgreed ? id : [])),
    ...(apps.existing.get(app)?.isReleased === true && lastApplied && situationOfRunning(lastApplied)),
  };
}

export async function readPlan(
  flow: Flow,
  { cluster, subfolders, lacksBucket = false }: FolderRequest,
  folder: Folder,
): Promise<Proposal> {
  const { app, source, facts } = folder;
  const kept = cluster && (await recallPlan(flow, cluster.id, app));
  const isPart = kept !== undefined && kept.app !== app;
  const lastApplied = isPart ? undefined : kept;
  const situation: Situation = cluster
    ? { ...(await readSituation(flow, cluster, folder, lastApplied)), lacksBucket }
    : { app, existing: new Map(), renamed: {} };
  const given = new Map(subfolders && [chooseFolders(subfolders)]);
  const offered = makePlan(facts, { ...situation, edits: given });
  const edits = new Map([...given, ...recallEdits(offered, lastApplied)]);
  const plan = edits.size === given.size ? offered : makePlan(facts, { ...situation, edits });
  return { app, source, facts, situation, lastApplied, isPart, edits, plan };
}
