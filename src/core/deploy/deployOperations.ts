import type { AppRules } from '../model/apps/appRules';
import type { OperatorParts } from '../operations/operatorParts';
import type { DeployContext, DeploySource } from '../ports/apps';
import type { Deployed } from './release/appDeploy';
import { findContext } from './source/buildContext';
import { findMemberContext } from './project/facts/memberContext';
import { readPorts, type ExposedPorts } from './dockerfile/exposedPorts';
import type { DeployCaller, DeployDisplay } from './flow/shared/caller';
import { deploy } from './flow/deploy';
import type { DeployRequest, FolderRequest } from './flow/shared/deployment';
import type { DeployAreas, Flow } from './flow/shared/flow';
import { findStoreRefusal, apiCallerQuestions } from './flow/apiCallerQuestions';
import { findSource } from './flow/shared/findSource';
import { withSqlSteps } from './flow/shared/sqlFiles';
import { describeDraftForApiCaller } from './flow/draft/forApiCaller';
import { readingOnce } from './flow/readOnce';
import { readDrafts, readDraftWarnings } from './flow/draft/readDrafts';
import { readEnvValues } from './env/envValues';
import { RunningDeploys } from './flow/runningDeploys';
import type { WindowsScripts } from '../model/deploys/deployFailure';
import { APP_FILE } from '../model/apps/appFile';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { editAppFile, type KeyEdit } from './file/edit';
import { describeFileForApiCaller } from './file/forApiCaller';
import { chooseAppOfFile } from './flow/draft/appOfFile';
import { draftOfRunning } from './flow/draft/draftOfRunning';
import { describeCodeOnly } from './flow/code/codeOnly';
import { appsWithSql, compareFile } from './flow/file/proposeFile';
import { readWarnings } from './flow/file/readWarnings';
import { findFile, hasAppFile } from './flow/file/findFile';
import { writeNewFile } from './source/writeNewFile';

export type { Deployed };

/** Deploys a folder or an image as an app. */
export type DeployOperations = ReturnType<typeof createDeployOperations>;

export function createDeployOperations(parts: OperatorParts, areas: DeployAreas) {
  const { deps, runner } = parts;
  const tools = deps.deployTools;
  const running = new RunningDeploys();

  function flowOf(caller: DeployCaller): Flow {
    const flow: Flow = {
      ...caller,
      ...readingOnce(parts, areas, caller.questions),
      withRollout: (deployment, work) =>
        caller.display.rollout(deployment, (context) => running.run(flow, deployment, context, work)),
    };
    return flow;
  }

  return {
    /** Creates the apps that do not exist. `flow/deploy.ts` has the steps. */
    run: (request: DeployRequest, caller: DeployCaller): Promise<Deployed[]> => deploy(flowOf(caller), request),
    /** `run` for one source, with no questions but those of `context`. */
    async deploy(clusterId: string, app: string, source: DeploySource, context: DeployContext): Promise<Deployed> {
      const display: DeployDisplay = {
        step: (_title, work) => work(context),
        rollout: (_deployment, work) => work(context),
      };
      const flow = flowOf({ display, questions: apiCallerQuestions(areas.databases, display) });
      const [deployed] = await deploy(flow, {
        isWholeFolder: false,
        cluster: parts.snapshotOf(clusterId),
        app,
        source,
      });
      if (deployed === undefined) throw new Error(`The deploy of ${app} has no result.`);
      return deployed;
    },
    /** The plan that `run` would begin with. It changes nothing. */
    readPlan: (request: FolderRequest & { readonly app: string }, caller: DeployCaller) =>
      describeDraftForApiCaller(flowOf(caller), request),
    /** What the folder's deis.jsonc would change. Undefined: it has none. It changes nothing. */
    async readFile(request: FolderRequest & { readonly app: string }, caller: DeployCaller) {
      const flow = flowOf(caller);
      const declared = await findFile(flow, request, request.app);
      const compared = declared && (await compareFile(flow, request, declared));
      if (compared === undefined) return undefined;
      const plan = describeFileForApiCaller(
        compared.proposal,
        compared.apps.map((each) => each.declared.name),
        await readWarnings(tools.folders, compared),
        await findStoreRefusal(flow, request.cluster, compared.proposal.stores),
      );
      return await withSqlSteps(flow, request.cluster, appsWithSql(compared), plan);
    },
    /** What a running app without that file would get. Undefined: it has no release. It changes nothing. */
    readCodeOnly: (request: FolderRequest & { readonly app: string }, caller: DeployCaller) =>
      describeCodeOnly(flowOf(caller), request, request.app),
    readDrafts: (request: FolderRequest & { readonly app: string }, caller: DeployCaller) =>
      readDrafts(flowOf(caller), request),
    readDraftWarnings: (request: FolderRequest & { readonly app: string }, caller: DeployCaller) =>
      readDraftWarnings(flowOf(caller), request),
    readEnvValues: (folder: string) => readEnvValues(tools.folders, folder),
    hasAppFile: (folder: string) => hasAppFile({ parts }, { folder }),
    /** The deis.jsonc for an app and the others of its folder. It is written only if the folder has none. */
    async writeAppFile(cluster: ClusterSnapshot, app: string, given: string, caller: DeployCaller) {
      const flow = flowOf(caller);
      const { folder } = await findSource(
        flow,
        { isWholeFolder: true, cluster, app, source: { kind: 'docker', folder: given } },
        app,
      );
      const isWritten = !(await hasAppFile({ parts }, { folder }));
      const chosen = isWritten ? await chooseAppOfFile(flow, cluster, app, folder) : { app, warning: undefined };
      const text = await draftOfRunning(flow, cluster, chosen.app, folder);
      if (isWritten) await writeNewFile(folder, APP_FILE, text);
      return { ...chosen, folder, text, isWritten };
    },
    editAppFile: (folder: string, app: string, edits: readonly KeyEdit[]) =>
      editAppFile(tools.folders, folder, app, edits),
    building: (clusterId: string) => running.building(clusterId),
    /** Whether the platform accepts git push now. Undefined: it never does. */
    async canPush(clusterId: string, signal: AbortSignal): Promise<boolean | undefined> {
      const run = await runner.open(clusterId, signal);
      return await run.platform.deployer.canPush?.(run);
    },
    // An unreadable Dockerfile counts as present. The error is reported when the user chooses its folder.
    hasDockerfile: async (folder: string) =>
      (await tools.folders.readText(folder, 'Dockerfile').catch(() => '')) !== undefined,
    /** The file that is built, which may be named `dockerfile` or be the target of a link. `name`: see `DeploySource`. */
    locateDockerfile: (folder: string, name?: string) =>
      tools.folders.withDockerfile(name).locate(folder, 'Dockerfile'),
    /** Why there is no draft. Undefined: nothing in the folder was recognized. */
    explainNoDraft: (folder: string) => areas.planner.explainNoDraft(folder),
    /** For a folder without a Dockerfile. Writes nothing. */
    draftDockerfiles: (folder: string) => areas.planner.draftDockerfiles(folder),
    /** Undefined if the folder has no Dockerfile. */
    async readPorts(folder: string, rules: AppRules, name?: string): Promise<ExposedPorts | undefined> {
      const dockerfile = await tools.folders.withDockerfile(name).readText(folder, 'Dockerfile');
      return dockerfile === undefined ? undefined : readPorts(dockerfile, rules.readsPortVariable);
    },
    /** The folder above that the Dockerfile needs, unless it is sent without a question. `known` is one that was chosen earlier. */
    async findContext(folder: string, name?: string, known?: string) {
      if ((await findMemberContext(tools.folders, folder, name)) !== undefined) return undefined;
      return await findContext(tools.folders.withDockerfile(name), folder, known);
    },
    async convertLineEnds({ folder, names }: WindowsScripts) {
      for (const name of names) await tools.folders.convertLineEnds(folder, name);
    },
    readGit: (folder: string, signal: AbortSignal) => tools.git.read(folder, signal),
  };
}
