/** The first deploy of a folder without a deis.jsonc. The guess only drafts that file, and the draft is deployed like any other. */
import { hasAbility } from '../../../model/cluster/abilities';
import { APP_FILE } from '../../../model/apps/appFile';
import { cancelled } from '../../../model/errors';
import type { ClusterSnapshot } from '../../../model/cluster/snapshot';
import type { FolderSource } from '../../../ports/apps';
import { readPorts } from '../../dockerfile/exposedPorts';
import { withStage } from '../../dockerfile/stages';
import { buildOf } from '../../file/appFile';
import { withKey } from '../../file/edit';
import { nodeMbOf } from '../../file/forApiCaller';
import { parseAppFile } from '../../file/parse';
import type { FileAnswer } from '../../file/proposal';
import { escapeReferences } from '../../file/references';
import { readDockerfile } from '../../source/origin';
import { writeNewFile } from '../../source/writeNewFile';
import { codeOnly } from '../code/codeOnly';
import { followFile } from '../file/followFile';
import { compareFile, type ComparedFile } from '../file/proposeFile';
import { completeIfOpen } from '../shared/completeSources';
import type { Deployment, FolderRequest } from '../shared/deployment';
import { writeMissing } from '../shared/dockerfiles';
import { findSource } from '../shared/findSource';
import type { Flow } from '../shared/flow';
import { compareDraft, readDraft, type ComparedDraft, type Drafted } from './readDraft';
import type { Choices } from '../../drafts/planner';

/** Asks for all that the draft leaves open, as far as its caller can answer. */
async function settleDraft(flow: Flow, drafted: Drafted): Promise<Drafted> {
  const { questions } = flow;
  const { source, choices, draft } = drafted;
  const again = async (from: FolderSource, chosen: Choices) => settleDraft(flow, await readDraft(flow, from, chosen));
  if (draft.unbuilt !== undefined)
    return questions.chooseDockerfile ? await again(await questions.chooseDockerfile(draft.unbuilt), {}) : drafted;
  if (draft.options !== undefined && questions.chooseSubfolders !== undefined)
    return await again(source, { subfolders: await questions.chooseSubfolders(source.folder, draft.options) });
  const [question] = draft.questions;
  if (question === undefined || questions.askOwner === undefined) return drafted;
  const answers = new Map(choices.answers).set(question.id, await questions.askOwner(question));
  return await again(source, { ...choices, answers });
}

/** The text with the ports that no Dockerfile names, which the user is asked for. */
async function withPorts(
  flow: Flow,
  { cluster, asksForContext }: FolderRequest & { readonly cluster: ClusterSnapshot },
  { folder, file, apps }: ComparedFile,
): Promise<string> {
  let { text } = file;
  for (const { declared, source, missing } of apps) {
    const build = buildOf(declared);
    const isOpen = missing === undefined && declared.port === undefined && declared.processes?.['web']?.count !== 0;
    if (build === undefined || !isOpen) continue;
    const completed = await completeIfOpen(flow, cluster, source, asksForContext);
    const dockerfile = (await readDockerfile(flow.parts.deps.deployTools.folders, folder, build)) ?? '';
    const port = completed.kind === 'docker' ? completed.port : undefined;
    if (port !== undefined && port !== readPorts(withStage(dockerfile, build.stage), true).port)
      text = withKey(text, ['apps', declared.key, 'port'], port);
  }
  return text;
}

/** Creates the cluster if there is none, and only then writes into the folder, so that a cancel there leaves nothing behind. */
async function saveAndFollow(flow: Flow, given: FolderRequest, compared: ComparedFile, answer: FileAnswer) {
  const { app, folder, dockerfiles = new Map(), proposal } = compared;
  const cluster = given.cluster ?? (await flow.questions.createCluster({ app, nodeMb: nodeMbOf(proposal) }));
  if (!hasAbility(cluster, 'databases')) return await followFile(flow, { ...given, cluster }, compared, answer);
  const file = parseAppFile(await withPorts(flow, { ...given, cluster }, compared));
  const request = { ...given, cluster, asksForContext: false };
  const saved = await compareFile(flow, request, { app, folder, file, dockerfiles });
  await writeNewFile(folder, APP_FILE, file.text);
  try {
    return await followFile(flow, request, saved, answer);
  } finally {
    // After the Dockerfiles, so that the editor shows this file.
    await flow.display.wroteFile?.(folder, APP_FILE);
  }
}

/** The draft's own values may refer to the apps. What the user has typed, or `.env` has, is only text. */
function withDraftedValues(answer: FileAnswer, { draft, sheets }: ComparedDraft): FileAnswer {
  const values = [...sheets].map(([app, { withheld, envFileVariables }]) => {
    const given = [...(answer.values.get(app) ?? [])].map(([name, text]) => {
      const isDrafted = envFileVariables.some((each) => each.name === name && each.value === text);
      return [name, isDrafted ? text : escapeReferences(text)] as const;
    });
    return [app, new Map([...given, ...withheld])] as const;
  });
  return {
    ...answer,
    values: new Map(values),
    hasReferences: true,
    guessedWorkers: new Map([...sheets].map(([app, { key }]) => [app, draft.guessedWorkers.get(key)])),
  };
}

/** If the user sends a variable from `.env` that the draft sets too, the file asks for it instead. That may raise another question. */
async function leaveSentVariables(flow: Flow, request: FolderRequest, proposed: ComparedDraft, { values }: FileAnswer) {
  const { app, sheets, drafted } = proposed;
  const { source, choices } = drafted;
  const own = new Map(choices.own);
  let hasChanged = false;
  for (const [owner, { key, set }] of sheets)
    for (const name of values.get(owner)?.keys() ?? []) {
      if (typeof set.env?.[name] !== 'string') continue;
      own.set(key, new Set(own.get(key)).add(`env/${name}`));
      hasChanged = true;
    }
  if (!hasChanged) return proposed;
  const again = await settleDraft(flow, await readDraft(flow, source, { ...choices, own }));
  return await compareDraft(flow, request, app, again);
}

export async function fromGuess(flow: Flow, request: FolderRequest, suggested: string): Promise<Deployment> {
  const source = await findSource(flow, request, suggested);
  const drafted = await settleDraft(flow, await readDraft(flow, source, { subfolders: request.subfolders }));
  for (let app = suggested; ;) {
    const proposed = await compareDraft(flow, request, app, drafted);
    const { folder, draft, compared } = proposed;
    const answer = await flow.questions.confirmDraft(proposed, request.cluster, request.app === undefined);
    if (answer.choice === 'rename') {
      ({ app } = answer);
      const running = await codeOnly(flow, request, app);
      if (running !== undefined) return running;
    } else if (answer.choice === 'edit' || compared === undefined) {
      await writeMissing(flow, undefined, draft.dockerfiles);
      await writeNewFile(folder, APP_FILE, draft.text);
      await flow.display.wroteFile?.(folder, APP_FILE);
      throw cancelled();
    } else {
      const { compared: last = compared } = await leaveSentVariables(flow, request, proposed, answer);
      const follow = answer.isSaved ? saveAndFollow : followFile;
      return await follow(flow, request, last, withDraftedValues(answer, proposed));
    }
  }
}
