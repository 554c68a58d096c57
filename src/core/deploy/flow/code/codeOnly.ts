/** A running app without a deis.jsonc gets only new code, which is built as its record says. */
import { hasAbility } from '../../../model/cluster/abilities';
import { APP_FILE } from '../../../model/apps/appFile';
import { refuse } from '../../../model/apps/appRules';
import { cancelled } from '../../../model/errors';
import { currentBuild, plannedApp, type KeptPlan } from '../../../model/deploys/keptPlan';
import { describeOrigin, type Origin } from '../../../model/deploys/origin';
import type { ClusterSnapshot } from '../../../model/cluster/snapshot';
import type { Tables } from '../../../model/deploys/tables';
import type { FolderSource } from '../../../ports/apps';
import { describeMissingFile } from '../../file/describe';
import { describeCompose, hadFile, readWithoutFile } from '../../file/withoutFile';
import { describeWriting } from '../../drafts/writeDraft';
import { originOf } from '../../source/origin';
import { asGiven, type Deployment, type FolderRequest, type SourceRequest } from '../shared/deployment';
import { writeMissing } from '../shared/dockerfiles';
import { findSource } from '../shared/findSource';
import type { Flow } from '../shared/flow';
import { recallPlan } from '../shared/keptPlans';
import { withSqlSteps } from '../shared/sqlFiles';
import { hasAppFile } from '../file/findFile';
import { readRunning } from '../file/readDeclared';
import { findComposeBuild, findRecordedBuild, topOf, type RecordedBuild } from './recordedBuild';

interface CodeApp extends RecordedBuild {
  readonly app: string;
  readonly tables: Tables | undefined;
}

interface Code {
  readonly cluster: ClusterSnapshot;
  readonly source: FolderSource;
  /** The requested app is last: it may need the others to start. */
  readonly apps: readonly CodeApp[];
  /** Present if the user has pointed at a Dockerfile from which the app is not built. */
  readonly change: { readonly from: string; readonly to: string } | undefined;
  /** What only a deis.jsonc would apply. */
  readonly unapplied: readonly string[];
  readonly notices: readonly string[];
  readonly refusals: readonly string[];
  /** For an app without a plan that has a Compose file, so that later deploys and pushes still say what they leave out. */
  readonly plan: KeptPlan | undefined;
}

const describeUnrecorded = (app: string, build: Origin): string =>
  `The cluster has not recorded what ${app} is built from, and its Compose file builds ${describeOrigin(build)}. Run Write ${APP_FILE}, and check the build there.`;

/** Undefined unless the app has a release. It changes nothing. */
async function readCode(flow: Flow, request: FolderRequest, app: string): Promise<Code | undefined> {
  const { cluster, isFile = false } = request;
  if (cluster === undefined) return undefined;
  const { folders } = flow.parts.deps.deployTools;
  const kept = await recallPlan(flow, cluster.id, app);
  const site = kept?.app === app ? Object.keys(kept.apps) : [];
  const others = site.filter((name) => name !== app && kept?.shown.includes(name) !== true);
  const running = (await readRunning(flow, cluster, [...others, app])).apps;
  const own = running.get(app);
  if (own?.isReleased !== true) return undefined;

  const source = await findSource(flow, request, app);
  const planned = plannedApp(kept, app);
  const { build, refusal } = await findRecordedBuild(flow, source, { app, live: own, planned });
  const named = { dockerfile: 'Dockerfile', ...source };
  const isRecorded = build?.place === '' && build.dockerfile === named.dockerfile && refusal === undefined;
  const change =
    isFile && !isRecorded && (build ?? planned) !== undefined
      ? { from: describeOrigin(build), to: describeOrigin(await originOf(folders, named)) }
      : undefined;

  const apps: CodeApp[] = [];
  const unapplied = new Set<string>();
  for (const [name, live] of running) {
    if (!live.isReleased || (change !== undefined && name !== app)) continue;
    const isUnnamedImage = (currentBuild(plannedApp(kept, name), live.origin) ?? live.image) === undefined;
    // An image has no new code, and agents up to version 0.7.0 did not record its name.
    if (name !== app && isUnnamedImage) continue;
    const found: RecordedBuild =
      change === undefined
        ? await findRecordedBuild(flow, source, { app: name, live, planned: plannedApp(kept, name) })
        : { source: named, top: source.folder };
    const { record, hasSqlFiles = false } = live;
    const left = await readWithoutFile(folders, found.top, { app: name, kept, record, hasSqlFiles });
    apps.push({ ...found, app: name, tables: left.tables });
    for (const text of left.unapplied) unapplied.add(text);
  }
  const refusals = apps.flatMap((each) => each.refusal ?? []);
  const isUnrecorded = (kept ?? own.origin ?? own.image ?? source.dockerfile) === undefined;
  const compose = isUnrecorded ? await findComposeBuild(flow, source.folder) : undefined;
  if (compose !== undefined) unapplied.add(describeCompose(app));
  if (compose?.other !== undefined && !isFile) refusals.splice(0, Infinity, describeUnrecorded(app, compose.other));
  const plan = compose && { app, isFromFile: false, usesCompose: true, apps: {}, shown: [] };
  const isFileMissing = hadFile({ kept, record: own.record }) && !(await hasAppFile(flow, source));
  const notices = [...(isFileMissing ? [describeMissingFile(app)] : []), ...apps.flatMap(({ notice }) => notice ?? [])];
  return { cluster, source, apps, change, unapplied: [...unapplied], notices, refusals, plan };
}

const describeWritten = ({ missing, build }: CodeApp): string[] =>
  missing ? [describeWriting(`${build?.place ?? ''}${missing.draft.file}`, missing)] : [];

/** Undefined unless the app has a release. */
export async function codeOnly(flow: Flow, request: FolderRequest, app: string): Promise<Deployment | undefined> {
  const code = await readCode(flow, request, app);
  if (code === undefined) return undefined;
  const { cluster, source, apps, change, unapplied, notices, refusals, plan } = code;
  if (refusals.length > 0) refuse(`Nothing was deployed. ${refusals.join(' ')}`);
  const dockerfiles = apps.flatMap(describeWritten);
  // The user has answered before the try that has failed.
  if (request.retry === undefined && unapplied.length + dockerfiles.length > 0)
    await flow.questions.confirmCodeOnly({ cluster, app }, { folder: source.folder, unapplied, dockerfiles });
  if (change !== undefined && !(await flow.questions.acceptsOtherBuild(app, change))) throw cancelled();
  const written = new Map(apps.flatMap(({ app: name, missing }) => (missing ? [[name, missing] as const] : [])));
  await writeMissing(flow, undefined, written);
  return {
    request: { isWholeFolder: true, cluster, app, source, isFile: request.isFile },
    apps: apps.map((each) => ({ app: each.app, source: each.source, planned: each.planned, tables: each.tables })),
    written,
    record: plan && { plan },
    notices,
  };
}

function describeBuild({ app, source, build }: CodeApp): string {
  const recorded = build && describeOrigin({ ...build, top: '' });
  return `Deploy new code of ${app} from ${source.kind === 'image' ? `the image ${source.image}` : (recorded ?? 'Dockerfile')}`;
}

/** What `codeOnly` would do, in the form in which an API caller gets a plan. Undefined unless the app has a release. */
export async function describeCodeOnly(flow: Flow, request: FolderRequest, app: string) {
  const code = await readCode(flow, request, app);
  const line = (kind: string, owner: string, text: string) => ({ kind, text, source: '', isChosen: true, app: owner });
  if (code === undefined) return undefined;
  return await withSqlSteps(flow, code.cluster, code.apps, {
    app,
    isReleased: true,
    lines: code.apps
      .toReversed()
      .flatMap((each) => [
        line('app', each.app, describeBuild(each)),
        ...describeWritten(each).map((text) => line('dockerfile', each.app, text)),
      ]),
    leftOut: [],
    refusals: code.refusals.map((text) => ({ text, source: '' })),
    warnings: [...code.unapplied, ...code.notices],
    nodeMb: undefined,
    missing: [],
  });
}

/** One app from exactly this source. A running app's SQL files are watched as in a deploy of its whole folder. */
export async function fromSource(flow: Flow, request: SourceRequest): Promise<Deployment> {
  const { cluster, app, source } = request;
  if (source.kind !== 'docker' || !hasAbility(cluster, 'databases')) return asGiven(request);
  const { folders } = flow.parts.deps.deployTools;
  const { plan: kept, ...live } = await flow.display.step(`Reading the plan of ${app}`, (context) =>
    flow.plans.read(cluster.id, app, context),
  );
  const { record, origin, image = '', hasSqlFiles = false } = live;
  if (image === '' || (await hasAppFile(flow, source))) return asGiven(request);
  const top = topOf(source.folder, origin?.place) ?? source.folder;
  const { tables, unapplied } = await readWithoutFile(folders, top, { app, kept, record, hasSqlFiles });
  return { ...asGiven(request), apps: [{ app, source, tables }], notices: unapplied };
}
