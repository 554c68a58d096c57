/** A user's deploy of a folder to Docker Swarm: the plan before the first release, and one click afterwards. */
import path from 'node:path';
import { NO_CHANGES } from '../../core/deploy/merge/laterEdits';
import { chosenLines, nodeMbFor, valueId, type Edits, type Plan } from '../../core/deploy/plan/plan';
import { hasAbility } from '../../core/model/abilities';
import { suggestAppName, refuse } from '../../core/model/appRules';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { askForAppName } from '../apps/askForAppName';
import type { Services } from '../calls/services';
import { confirm, showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { sourcesOf } from './applyPlan';
import { askForPlan, type Agreed } from './askForPlan';
import { offerCluster } from './deployCluster';
import type { AppSource, Deployment } from './deployment';
import { askForApp, askForSource } from './deployQuestions';
import { followFiles, showNotices } from './followFiles';
import { writeAndShow } from './offerDockerfile';
import { rememberPlan } from './planMemory';
import { findPlannedWay, readApps, readFolder, readPlan, type Folder, type ReadPlan } from './readPlan';
import type { FolderWay } from './ways';

interface Request {
  /** Absent: it is still to be created. */
  readonly cluster: ClusterSnapshot | undefined;
  readonly app: string;
  readonly isNamed: boolean;
  readonly asksWhere: boolean;
  /** The user has pointed at the Dockerfile itself. */
  readonly isFile?: boolean | undefined;
  /** The plan of a try that has failed. It is not shown again, unless it has grown. */
  readonly agreed?: Agreed | undefined;
}

/** Asks for a port or a build context where the plan has none. */
async function settleSources<T extends AppSource>(
  services: Services,
  cluster: ClusterSnapshot,
  sources: readonly T[],
  asksWhere: boolean,
): Promise<T[] | undefined> {
  const rules = (await services.operator.get()).apps.rulesOf(cluster.id);
  const settled: T[] = [];
  for (const each of sources) {
    const { source } = each;
    const isOpen = source.kind === 'docker' && source.port === undefined && source.counts?.['web'] !== 0;
    const answered = isOpen ? await askForSource(services, rules, source, { context: asksWhere }) : source;
    if (answered === undefined) return undefined;
    settled.push({ ...each, source: answered });
  }
  return settled;
}

/** Undefined: cancelled. */
async function toDeployment(
  services: Services,
  { origin }: Folder,
  read: ReadPlan,
  request: Request & { readonly cluster: ClusterSnapshot },
): Promise<Deployment | undefined> {
  const { cluster, agreed, asksWhere } = request;
  const followed = await followFiles(services, cluster, read, { canAsk: true, ...(agreed && { agreed }) });
  const deploys = followed && (await settleSources(services, cluster, followed.deploys, asksWhere));
  const main = deploys?.at(-1);
  if (followed === undefined || deploys === undefined || main === undefined) return undefined;
  const { app, source } = main;
  if (followed.notices.length > 0) void showNotices(services, app, followed.notices);
  return {
    cluster,
    app,
    source,
    origin,
    planned: { deploys, beforeRelease: followed.beforeRelease },
    repeat: () =>
      repeatPlan(services, origin, { ...request, app, cluster: services.operator.find(cluster.id) ?? cluster }),
  };
}

/** Plans the deploy of an app again, from what its folder has now. Undefined: cancelled. */
export async function repeatPlan(
  services: Services,
  way: FolderWay,
  request: Pick<Request, 'cluster' | 'app' | 'isFile' | 'agreed'>,
): Promise<Deployment | undefined> {
  const folder = await readFolder(services, way);
  return folder && (await planFolder(services, folder, { ...request, isNamed: true, asksWhere: false }));
}

/** Undefined: cancelled, or the user first wants to edit a Dockerfile. */
async function carryOut(
  services: Services,
  folder: Folder,
  read: ReadPlan,
  request: Request & { readonly agreed: Agreed },
): Promise<Deployment | undefined> {
  const { plan } = request.agreed;
  const drafts = plan.lines.filter((line) => line.kind === 'dockerfile');
  const edited = drafts.filter(({ isChosen }) => !isChosen);
  for (const line of edited.length > 0 ? edited : drafts) await writeAndShow(line.folder, line.drafts[0]);
  if (edited.length > 0) return undefined;
  const cluster = request.cluster ?? (await offerCluster(services, plan.app, nodeMbFor(plan)));
  if (cluster === undefined) return undefined;
  // These questions come before anything is created. Their answers are remembered.
  const sources = sourcesOf(plan, true);
  if (!hasAbility(cluster, 'databases')) {
    // The user has created a cluster with Deis V1, which has nothing of the plan but the Dockerfile.
    const app = suggestAppName((await services.operator.get()).apps.rulesOf(cluster.id), plan.app) ?? 'app';
    const alone = { app, source: sources.at(-1)?.source ?? folder.origin };
    const [settled] = (await settleSources(services, cluster, [alone], request.asksWhere)) ?? [];
    return settled && { ...settled, cluster };
  }
  if ((await settleSources(services, cluster, sources, request.asksWhere)) === undefined) return undefined;
  return await toDeployment(services, folder, read, { ...request, cluster, asksWhere: false });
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

/** For an app that is deployed from one Dockerfile, without the rest of a plan. Null: the folder has no Dockerfile. Undefined: cancelled. */
async function deployAlone(
  services: Services,
  { origin }: Folder,
  { cluster, app, asksWhere, isFile }: Request & { readonly cluster: ClusterSnapshot },
): Promise<Deployment | null | undefined> {
  const { deploys } = await services.operator.get();
  const named = (source: typeof origin) => ({ ...source, dockerfile: source.dockerfile ?? 'Dockerfile' });
  const { source, change } = await withProgress(`Reading the plan of ${app}`, ({ signal }) =>
    deploys.findBuild(cluster.id, app, isFile === true ? named(origin) : origin, signal),
  );
  if ((await deploys.locateDockerfile(source.folder, source.dockerfile)) === undefined) return null;
  const detail = change && `The build of ${app}: ${change.from} → ${change.to}`;
  if (detail !== undefined && !(await confirm(`Build ${app} from another Dockerfile?`, detail, 'Apply and Deploy')))
    return undefined;
  const [settled] = (await settleSources(services, cluster, [{ app, source }], asksWhere)) ?? [];
  if (settled === undefined) return undefined;
  const deploy = {
    app,
    source: change === undefined ? settled.source : named(settled.source),
    planned: undefined,
    changes: NO_CHANGES,
  };
  return {
    cluster,
    app,
    origin,
    source: deploy.source,
    planned: { deploys: [deploy], beforeRelease: () => Promise.resolve() },
    repeat: () => repeatPlan(services, origin, { cluster, app, isFile }),
  };
}

/** The plan with the answers of an earlier try, if it has no line that the user has not seen. What the apps have by now stays as it is. */
function agreeAgain({ plan: now, known }: ReadPlan, before: Agreed, make: (edits: Edits) => Plan): Agreed | undefined {
  const settled = now.lines.flatMap(({ id, kind, app, isDone }) =>
    kind === 'app' ? (known.existing.get(app)?.configNames.map((name) => valueId(id, name)) ?? []) : isDone ? id : [],
  );
  const edits = new Map([...before.edits].filter(([id]) => !settled.includes(id)));
  const plan = make(edits);
  const seen = new Set([...before.plan.lines, ...before.plan.refusals].map(({ text }) => text));
  const due = [...plan.lines.filter(({ isChosen, isDone }) => isChosen && !isDone), ...plan.refusals];
  return due.every(({ text }) => seen.has(text)) ? { plan, edits } : undefined;
}

/** Shows the plan, and goes on once the user has agreed to it. */
async function showPlan(
  services: Services,
  folder: Folder,
  read: ReadPlan,
  request: Request,
): Promise<Deployment | undefined> {
  const { plans } = await services.operator.get();
  const { rules } = plans;
  const { cluster, app, isNamed, agreed: before } = request;
  const { facts, known, edits } = read;
  const rename = async (suggested: string) => {
    const name = await (cluster === undefined
      ? askForAppName({ rules, title: `Name of the App in ${path.basename(read.folder)}`, value: suggested })
      : askForApp({ rules, cluster, apps: [...known.existing.keys()], suggested, gone: undefined }));
    return name === undefined ? undefined : { app: name, ...(await readApps(services, cluster, name)) };
  };
  const question = { ...known, edits, facts, rules, cluster: cluster?.name, rename: isNamed ? undefined : rename };
  const agreed =
    (before && agreeAgain(read, before, (changed) => plans.make(facts, { ...known, edits: changed }))) ??
    (await askForPlan(services, question));
  if (agreed === undefined) return undefined;
  const named = { ...request, app: agreed.plan.app, isNamed: true };
  if (named.app === app) return await carryOut(services, folder, read, { ...named, agreed });
  if (agreed.plan.isReleased) return await planFolder(services, folder, named);
  const again = await readPlan(services, read, cluster, { app: named.app, canAsk: false });
  return await carryOut(services, folder, again, { ...named, agreed });
}

/** Undefined: cancelled. */
export async function planFolder(services: Services, given: Folder, request: Request): Promise<Deployment | undefined> {
  const { plans } = await services.operator.get();
  const { cluster, app, isFile } = request;
  const way = { ...given.origin, isFile };
  const plannedWay = await findPlannedWay(services, cluster, app, way);
  const folder = plannedWay === way ? given : await readFolder(services, plannedWay);
  if (folder === undefined) return undefined;
  const { facts, origin } = folder;
  const read = await readPlan(services, { facts, folder: origin.folder }, cluster, { app, canAsk: true });
  const { memory, plan } = read;
  if (cluster === undefined || !plan.isReleased || request.agreed !== undefined)
    return await showPlan(services, folder, read, request);

  const inCluster = { ...request, cluster };
  const alone = read.isPart ? await deployAlone(services, folder, inCluster) : null;
  if (alone !== null) return alone;
  if (chosenLines(plan, 'dockerfile').length > 0) return await showPlan(services, folder, read, request);
  if (memory?.usesCompose === true) refuse(facts.refusals[0]?.text);
  const hasDockerfile = await (
    await services.operator.get()
  ).deploys.locateDockerfile(origin.folder, origin.dockerfile);
  const isPlanned = hasDockerfile === undefined || (memory?.isPlanned ?? (await askWhetherPlanned(plan, folder)));
  if (isPlanned === undefined) return undefined;
  if (!isPlanned)
    await rememberPlan(services, cluster.id, plans.toKept(facts, plan, memory, { isPlanned, isApplied: false }));
  const deployment = await (isPlanned
    ? toDeployment(services, folder, read, inCluster)
    : deployAlone(services, folder, inCluster));
  const needs = memory === undefined ? [] : needsOf(plan);
  if (!deployment || needs.length === 0) return deployment ?? undefined;

  const mentionNewNeeds = async (): Promise<Deployment | undefined> => {
    const message = `${app} seems to need something new. ${needs.map(({ text }) => text).join('. ')}.`;
    if ((await showInfo(message, 'Show Plan…')) === undefined) return undefined;
    // The deploy has changed the apps, and has recorded the needs as seen.
    const now = await readPlan(services, read, cluster, { app, canAsk: false });
    return await showPlan(
      services,
      folder,
      { ...now, edits: read.edits },
      { ...request, isNamed: true, asksWhere: false },
    );
  };
  return { ...deployment, mentionNewNeeds };
}
