/** Drafts the deis.jsonc of a folder, and compares that draft with the cluster. It changes nothing. */
import { APP_FILE } from '../../../model/apps/appFile';
import { isDeployFailure } from '../../../model/deploys/deployFailure';
import type { FolderSource } from '../../../ports/apps';
import { splitCommand, DEFAULT_SETTINGS } from '../../../model/apps/appSettings';
import { isReadWith } from '../../env/ownRules';
import { withProblems, type EnvFileChoice, type OfferedVariable } from '../../file/offeredVariables';
import { refersToStore } from '../../file/references';
import { appNameOf } from '../../file/appFile';
import { parseAppFile } from '../../file/parse';
import type { FileProposal } from '../../file/proposal';
import { describeClosedFolder } from '../file/findFile';
import { readWarnings } from '../file/readWarnings';
import { compareFile, type ComparedFile } from '../file/proposeFile';
import { findFirstCopy } from '../file/stagingCopy';
import type { FolderRequest, ProposedDraft } from '../shared/deployment';
import type { Flow } from '../shared/flow';
import type { Choices, FolderDraft, AppDraft } from '../../drafts/planner';

type Sheets = ReadonlyMap<string, AppDraft>;

export interface Drafted {
  readonly source: FolderSource;
  readonly choices: Choices;
  readonly draft: FolderDraft;
}

export interface ComparedDraft extends ProposedDraft {
  /** Undefined if the draft can't be deployed as it is. */
  readonly compared: ComparedFile | undefined;
  /** With what the owner has set in the cluster. */
  readonly drafted: Drafted;
  /** The rules' notes on each app, by its name. */
  readonly sheets: Sheets;
}

/** @throws ClusterError invalidInput */
export async function readDraft({ display, planner }: Flow, source: FolderSource, choices: Choices): Promise<Drafted> {
  const draft = await display.step('Reading the folder', () =>
    planner.draftFolder(source.folder, { ...choices, dockerfile: source.dockerfile }),
  );
  return { source, choices, draft };
}

/** A text is the mistake that keeps the draft from being a valid file, such as too many apps. */
async function compareText(
  flow: Flow,
  request: FolderRequest,
  app: string,
  { source: { folder, dockerfile: chosenDockerfile }, draft }: Drafted,
): Promise<ComparedFile | string> {
  const { text, dockerfiles, usesCompose } = draft;
  try {
    const file = parseAppFile(text);
    return await compareFile(flow, request, {
      app,
      folder,
      file,
      dockerfiles,
      isDraft: true,
      usesCompose,
      chosenDockerfile,
    });
  } catch (error) {
    if (isDeployFailure(error) && error.fileProblem !== undefined) return error.fileProblem;
    throw error;
  }
}

/** What the owner has set on the apps before their first release, by key. The draft leaves that to them. */
function readOwn({ apps }: ComparedFile): Map<string, Set<string>> {
  return new Map(
    apps.flatMap(({ declared, live: { config, settings } }) => {
      const types = settings.commands.map((line) => splitCommand(line)[0]);
      const ids = [
        ...Object.entries(config).flatMap(([name, value]) => (refersToStore(value) ? [] : `env/${name}`)),
        ...types.map((type) => (type === 'release' ? type : `processes/${type}`)),
        ...(settings.healthCheck === DEFAULT_SETTINGS.healthCheck ? [] : ['health']),
      ];
      return ids.length === 0 ? [] : [[declared.key, new Set(ids)] as const];
    }),
  );
}

/** Each app is offered only what it gets on the developer's computer, also if only the rules of the draft have found it. */
function withEnvFileVariables({ envFiles: all, secrets }: FileProposal, sheets: Sheets): readonly EnvFileChoice[] {
  const isMeant = ({ app, name, isAsked, problem }: OfferedVariable): boolean =>
    isAsked || (problem !== undefined && !/^\w+$/.test(name)) || sheets.get(app)?.envNames.has(name) === true;
  const envFiles = all
    .map((choice) => ({ ...choice, values: choice.values.filter(isMeant) }))
    .filter(({ values }) => values.length > 0);
  const isOffered = (app: string, name: string): boolean =>
    envFiles.some(({ values }) => values.some((each) => each.app === app && each.name === name));
  const more = [...sheets].flatMap(([app, sheet]) =>
    sheet.envFileVariables
      .filter(({ name }) => !isOffered(app, name) && !sheet.isOwn(`env/${name}`))
      .map((each) => {
        const isAsked = secrets.some((secret) => secret.app === app && secret.name === each.name);
        return { ...each, app, isAsked, withheld: undefined, isOfDraft: true };
      }),
  );
  if (envFiles.length === 0) return more.slice(0, 1).map(({ source }) => ({ file: source, values: more }));
  return envFiles.map(({ file, values }) => ({
    file,
    values: [...values, ...more.filter(({ name, source }) => isReadWith(file, name, source))],
  }));
}

/** A withheld variable is not asked for, and the question for any other says why. */
function withKnownVariables(proposal: FileProposal, sheets: Sheets): FileProposal {
  const isWithheld = (app: string, name: string): boolean => sheets.get(app)?.withheld.has(name) === true;
  return {
    ...proposal,
    changes: proposal.changes.map((change) => {
      const name = change.difference?.name ?? '';
      return change.kind === 'secret' && isWithheld(change.app, name)
        ? { ...change, text: `Set ${name}, which comes from a file that is not committed` }
        : change;
    }),
    secrets: proposal.secrets
      .filter(({ app, name }) => !isWithheld(app, name))
      .map((each) => ({ ...each, cause: sheets.get(each.app)?.reasons.get(`env/${each.name}`) })),
    envFiles: withEnvFileVariables(proposal, sheets),
  };
}

/** An API caller can't give a bucket, and without its shared folder an app would lose what its volume has kept. */
const refuseLostVolumes = ({ changes }: FileProposal, sheets: Sheets) =>
  changes.flatMap(({ app, kind, needsUser, difference }) => {
    const source = sheets.get(app)?.volumeSource;
    if (kind !== 'uploads' || needsUser !== true || source === undefined) return [];
    const text = `The files in ${difference?.text ?? ''} would be lost at each deploy. Create ${app}, and run Add Shared Folder, which needs a bucket.`;
    return { text, source };
  });

function refuseOpenChoice({ options }: FolderDraft) {
  if (options === undefined) return [];
  const ways = options.map((names) => JSON.stringify(names)).join(', ');
  const text = `The folder can be deployed in these ways, and none was chosen. Pass one as "subfolders": ${ways}.`;
  return [{ text, source: '' }];
}

/** The internal names that the apps of other sites have, if the draft has one of them. */
async function findTakenNames({ display, apps }: Flow, { cluster }: FolderRequest, site: string, draft: FolderDraft) {
  const wanted = draft.apps.flatMap(({ set }) => set.internalName ?? []);
  if (cluster === undefined || wanted.length === 0) return undefined;
  const own = [site, ...draft.apps.map(({ key }) => appNameOf(site, key))];
  const all = await display.step(`Reading the apps of ${cluster.name}`, ({ signal }) => apps.list(cluster.id, signal));
  const taken = new Set(all.flatMap(({ id, internalName }) => (own.includes(id) ? [] : (internalName ?? []))));
  return wanted.some((name) => taken.has(name)) ? taken : undefined;
}

/** With those of the questions that no user has answered. */
export const warningsOf = ({ warnings, questions }: FolderDraft) => [
  ...warnings,
  ...questions.flatMap(({ warning: text }) => (text ? { text, source: '' } : [])),
];

export async function compareDraft(
  flow: Flow,
  request: FolderRequest,
  app: string,
  drafted: Drafted,
): Promise<ComparedDraft> {
  const { source, choices, draft } = drafted;
  const takenNames = choices.takenNames === undefined ? await findTakenNames(flow, request, app, draft) : undefined;
  if (takenNames !== undefined)
    return await compareDraft(flow, request, app, await readDraft(flow, source, { ...choices, takenNames }));
  const refusals = [...refuseOpenChoice(draft), ...draft.refusals];
  const closed = await describeClosedFolder(flow, source.folder);
  const warnings = [...(closed === undefined ? [] : [{ text: closed, source: '' }]), ...warningsOf(draft)];
  const { folders } = flow.parts.deps.deployTools;
  const names = source.dockerfile === undefined ? [] : await folders.list(source.folder, '.');
  const hasFile = names.includes(APP_FILE);
  const copy = { folder: source.folder, app, first: draft.apps[0]?.set, isDraft: true };
  const firstCopy = hasFile ? undefined : await findFirstCopy(flow, request.cluster, copy);
  // Another cluster may be dead, so that no file can be written for its app.
  const mayEdit = !hasFile && firstCopy?.isHere !== true;
  const hasOtherDockerfile = names.some((name) => /^dockerfile$/i.test(name) && name !== source.dockerfile);
  const maySave = !hasFile && firstCopy === undefined && !hasOtherDockerfile;
  const common = {
    app,
    folder: source.folder,
    subfolders: choices.subfolders,
    draft,
    drafted,
    warnings,
    maySave,
    mayEdit,
    firstCopy: firstCopy?.name,
  };
  const compared = draft.unbuilt === undefined ? await compareText(flow, request, app, drafted) : undefined;
  if (typeof compared !== 'object') {
    if (compared !== undefined) refusals.push({ text: `The drafted file has a mistake. ${compared}`, source: '' });
    return { ...common, refusals, proposal: undefined, fromProcfile: [], compared: undefined, sheets: new Map() };
  }

  const own = readOwn(compared);
  if (own.size > 0 && choices.own === undefined)
    return await compareDraft(flow, request, app, await readDraft(flow, source, { ...choices, own }));
  const sheets = new Map(
    compared.named.flatMap(({ name, key }) =>
      draft.apps.flatMap((sheet) => (sheet.key === key ? [[name, sheet] as const] : [])),
    ),
  );
  const proposal = withKnownVariables(compared.proposal, sheets);
  return {
    ...common,
    refusals: [...refusals, ...refuseLostVolumes(compared.proposal, sheets)],
    proposal: { ...proposal, envFiles: await withProblems(folders, source.folder, proposal.envFiles) },
    fromProcfile: await readWarnings(folders, compared),
    compared,
    sheets,
  };
}
