/** A user's deploy of a folder to Docker Swarm: the plan before the first release, and one click afterwards. */
import path from 'node:path';
import type { Facts } from '../../core/deploy/plan/readFacts';
import { chosenLines, nodeMbFor, type Plan, type Situation } from '../../core/deploy/plan/plan';
import { hasAbility } from '../../core/model/abilities';
import { suggestAppName, refuse } from '../../core/model/appRules';
import { invalidInput } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { DeploySource } from '../../core/ports/apps';
import { askForAppName } from '../apps/askForAppName';
import type { Services } from '../calls/services';
import { showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { applyPlan, sourcesOf, type AppSource } from './applyPlan';
import { askForPlan, type Agreed } from './askForPlan';
import { offerCluster } from './deployCluster';
import { askForApp, askForSource } from './deployQuestions';
import { offerDockerfile, writeAndShow } from './offerDockerfile';
import { keptIdsOf, recallEdits, recallPlan, rememberPlan } from './planMemory';
import type { FolderWay } from './ways';
import { followFiles, showNotices } from './followFiles';

export interface Deployment extends AppSource {
  readonly cluster: ClusterSnapshot;
  /** What the user has pointed at, if a Compose file may name another source. */
  readonly origin?: DeploySource;
  /** The other apps of the folder, which are deployed first. */
  readonly others?: readonly AppSource[];
  /** Call it when the deploy has ended. Resolves with another deploy if the user adds what is new. */
  readonly mentionNewNeeds?: () => Promise<Deployment | undefined>;
}

interface Folder {
  readonly facts: Facts;
  readonly origin: Extract<DeploySource, { kind: 'docker' }>;
}

/** Undefined: cancelled. @throws ClusterError invalidInput if nothing in it can be deployed */
export async function readFolder(services: Services, { folder, dockerfile }: FolderWay): Promise<Folder | undefined> {
  const { plans } = await services.operator.get();
  const facts = await withProgress('Reading the folder', () => plans.readFolder(folder, dockerfile));
  const { build } = facts.parts[0];
  if (build?.problem === undefined)
    return { facts, origin: { kind: 'docker', folder, ...(dockerfile !== undefined && { dockerfile }) } };
  if (facts.refusals[0] !== undefined) throw invalidInput(facts.refusals[0].text);
  const way = await offerDockerfile(services, build.folder, false);
  return way && (await readFolder(services, way));
}

async function readApps(
  services: Services,
  cluster: ClusterSnapshot | undefined,
  app: string,
): Promise<Pick<Situation, 'existing' | 'keptData'>> {
  const { plans } = await services.operator.get();
  return cluster === undefined
    ? { existing: new Map() }
    : await withProgress(`Reading the apps of ${cluster.name}`, ({ signal }) =>
        plans.readApps(cluster.id, app, signal),
      );
}

/** Makes the plan with the choices that are remembered. `isPart`: the app belongs to the plan of another folder. */
export async function readPlan(
  services: Services,
  facts: Facts,
  cluster: ClusterSnapshot | undefined,
  given: Pick<Situation, 'app' | 'lacksBucket'>,
) {
  const { plans } = await services.operator.get();
  const apps = await readApps(services, cluster, given.app);
  const found = cluster && (await recallPlan(services, cluster.id, given.app));
  const memory = found?.app === given.app ? found : undefined;
  const isReleased = apps.existing.get(given.app)?.isReleased === true;
  const known = { ...given, ...apps, keptIds: isReleased ? keptIdsOf(memory) : [] };
  const edits = recallEdits(plans.make(facts, known), memory);
  const plan = plans.make(facts, { ...known, edits });
  return { known, memory, edits, plan, isPart: found !== memory };
}

/** Asks for a port or a build context where the plan has none. */
async function settleSources(
  services: Services,
  cluster: ClusterSnapshot,
  sources: readonly AppSource[],
  asksWhere: boolean,
) {
  const rules = (await services.operator.get()).apps.rulesOf(cluster.id);
  const settled: AppSource[] = [];
  for (const { app, source } of sources) {
    const isOpen = source.kind === 'docker' && source.port === undefined && source.counts?.['web'] !== 0;
    const answered = isOpen ? await askForSource(services, rules, source, { context: asksWhere }) : source;
    if (answered === undefined) return undefined;
    settled.push({ app, source: answered });
  }
  const main = settled.pop();
  return main && { ...main, cluster, others: settled };
}

/** Undefined: cancelled, or the user first wants to edit a Dockerfile. */
async function carryOut(
  services: Services,
  { facts, origin }: Folder,
  existing: ClusterSnapshot | undefined,
  agreed: Agreed,
  asksWhere: boolean,
): Promise<Deployment | undefined> {
  const { plan } = agreed;
  const drafts = plan.lines.filter((line) => line.kind === 'dockerfile');
  const edited = drafts.filter(({ isChosen }) => !isChosen);
  for (const line of edited.length > 0 ? edited : drafts) await writeAndShow(line.folder, line.drafts[0]);
  if (edited.length > 0) return undefined;
  const cluster = existing ?? (await offerCluster(services, plan.app, nodeMbFor(plan)));
  if (cluster === undefined) return undefined;
  if (!hasAbility(cluster, 'databases')) {
    // The user has created a cluster with Deis V1, which has nothing of the plan but the Dockerfile.
    const rules = (await services.operator.get()).apps.rulesOf(cluster.id);
    const source = sourcesOf(plan, true).at(-1)?.source ?? origin;
    return await settleSources(
      services,
      cluster,
      [{ app: suggestAppName(rules, plan.app) ?? 'app', source }],
      asksWhere,
    );
  }
  const settled = await settleSources(services, cluster, sourcesOf(plan, true), asksWhere);
  if (settled === undefined) return undefined;
  const { plans } = await services.operator.get();
  const kept = plans.toKept(facts, plan, await recallPlan(services, cluster.id, plan.app), {
    isPlanned: true,
    isApplied: true,
  });
  return (await applyPlan(services, cluster, { ...agreed, kept }, true)) ? { ...settled, origin } : undefined;
}

/** For a released app of which neither the cluster nor this workspace has a plan. Undefined: cancelled. */
async function askWhetherPlanned(plan: Plan, { origin, facts }: Folder): Promise<boolean | undefined> {
  const isAlone = ({ app, source }: AppSource): boolean =>
    app === plan.app &&
    source.kind === 'docker' &&
    source.stage === undefined &&
    source.folder === origin.folder &&
    source.dockerfile === origin.dockerfile;
  if (sourcesOf(plan, false).every(isAlone)) return facts.refusals.length === 0;
  const apps = chosenLines(plan, 'app').flatMap(({ text, isDone }) => (isDone ? text : []));
  const detail = [
    'The Compose file deploys:',
    ...apps,
    '',
    'The Dockerfile alone builds its last stage, and no other app.',
  ].join('\n');
  const follow = 'Follow the Compose File';
  const answer = await showWarning(
    `The cluster has no plan for ${plan.app} yet. How is it deployed?`,
    { modal: true, detail },
    follow,
    'Use the Dockerfile Alone',
  );
  return answer === undefined ? undefined : answer === follow;
}

/** Values that merely differ are no need. */
const needsOf = (plan: Plan) =>
  chosenLines(plan, 'app', 'database', 'redis', 'folder', 'process', 'release', 'sticky', 'missing', 'values').filter(
    (line) =>
      !line.isDone && (line.kind !== 'values' || [...line.values.values()].some((value) => typeof value !== 'string')),
  );

/** `cluster` is absent if it is still to be created. Undefined: cancelled. */
export async function planFolder(
  services: Services,
  folder: Folder,
  {
    cluster,
    app,
    isNamed,
    asksWhere,
  }: { cluster: ClusterSnapshot | undefined; app: string; isNamed: boolean; asksWhere: boolean },
): Promise<Deployment | undefined> {
  const { plans, deploys } = await services.operator.get();
  const { facts, origin } = folder;
  const { rules } = plans;
  const { known, memory, edits, plan, isPart } = await readPlan(services, facts, cluster, { app });
  const question = { ...known, edits, facts, rules, cluster: cluster?.name };

  if (cluster === undefined || !plan.isReleased || chosenLines(plan, 'dockerfile').length > 0) {
    const rename = async (suggested: string) => {
      const name = await (cluster === undefined
        ? askForAppName({ rules, title: `Name of the App in ${path.basename(origin.folder)}`, value: suggested })
        : askForApp({ rules, cluster, apps: [...known.existing.keys()], suggested, gone: undefined }));
      return name === undefined ? undefined : { app: name, ...(await readApps(services, cluster, name)) };
    };
    const agreed = await askForPlan(services, { ...question, rename: isNamed ? undefined : rename });
    if (agreed?.plan.isReleased === true && agreed.plan.app !== app)
      return await planFolder(services, folder, { cluster, app: agreed.plan.app, isNamed: true, asksWhere });
    return agreed && (await carryOut(services, folder, cluster, agreed, asksWhere));
  }

  if (memory?.usesCompose === true) refuse(facts.refusals[0]?.text);
  const hasDockerfile = await deploys.locateDockerfile(origin.folder, origin.dockerfile);
  const alone = [{ app, source: origin }];
  if (isPart && hasDockerfile !== undefined) return await settleSources(services, cluster, alone, asksWhere);
  const isPlanned = hasDockerfile === undefined || (memory?.isPlanned ?? (await askWhetherPlanned(plan, folder)));
  if (isPlanned === undefined) return undefined;
  if (!isPlanned)
    await rememberPlan(services, cluster.id, plans.toKept(facts, plan, memory, { isPlanned, isApplied: false }));
  const followed = isPlanned
    ? await followFiles(services, cluster.id, { folder: origin.folder, facts, plan, memory }, true)
    : { sources: alone, notices: [] };
  if (followed === undefined) return undefined;
  if (followed.notices.length > 0) void showNotices(services, app, followed.notices);
  const settled = await settleSources(services, cluster, followed.sources, asksWhere);
  if (settled === undefined) return undefined;
  const needs = memory === undefined ? [] : needsOf(plan);
  async function mentionNewNeeds(): Promise<Deployment | undefined> {
    const message = `${app} seems to need something new. ${needs.map(({ text }) => text).join('. ')}.`;
    if ((await showInfo(message, 'Show Plan…')) === undefined) return undefined;
    const agreed = await askForPlan(services, { ...question, ...(await readApps(services, cluster, app)) });
    return agreed && (await carryOut(services, folder, cluster, agreed, false));
  }
  return { ...settled, origin, ...(needs.length > 0 && { mentionNewNeeds }) };
}
