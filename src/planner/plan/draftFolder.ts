/** Drafts the deis.jsonc and the Dockerfiles of a folder. It knows no cluster, and changes nothing. */
import { printDraft } from '../../core/deploy/file/draft';
import { parseDockerfile } from '../../core/deploy/dockerfile/parse';
import { findGeneratedSite, findLostPassword } from '../../core/deploy/pack/generatedSite';
import { openProject } from '../../core/deploy/project/facts/project';
import type { Note } from '../../core/deploy/project/frameworks/framework';
import { because, Remarks } from './sheet';
import type { WrittenDraft } from '../../core/deploy/drafts/writeDraft';
import type { Arrangement } from './rules/arrange';
import type { App } from './rules/app';
import type { Network } from './rules/surroundings';
import type { LayoutWithTables } from './rules/tables';
import { inFolder } from './rules/app';
import { describeSkipped } from './read/skipped';
import { judgeVolumes, refuseAccessToNode } from './rules/volumes';
import { refuseOtherDatabase } from './rules/otherDatabases';
import { writeApp, nameApps, refuseOtherPorts } from './rules/apps';
import { writeUploads } from './rules/sharedFolder';
import { writeHealth, writeProcesses } from './rules/running';
import { writeVariables } from './rules/writeVariables';
import { mapNetwork, surroundingsOf } from './rules/surroundings';
import { writeTables } from './rules/tables';
import { assignStore } from './rules/stores';
import { connectSite } from './rules/paths';
import { judgeOtherServices } from './rules/otherServices';
import type { FolderReader } from '../../core/ports/programs';
import { readFacts } from './readFacts';
import { arrange } from './rules/arrange';
import { hidePrivate, readerOfClone } from './asCloned';
import { ClusterError } from '../../core/model/errors';
import type { Decisions, Choices, FolderDraft } from '../../core/deploy/drafts/planner';

/** A folder may have the files of two kinds of app. The likelier one is first. */
function chooseDockerfile({ sheet, build }: App): WrittenDraft | undefined {
  if (build?.drafts[0] === undefined) return undefined;
  const { folder, place, drafts } = build;
  const answers = drafts.map(({ kind, source }) => ({ label: kind, detail: because(place + source) }));
  const title = `Which Dockerfile should be written for ${place || 'this folder'}?`;
  const answer = drafts.length > 1 ? sheet.ask('dockerfile', { title, answers }) : undefined;
  return { folder, draft: drafts[answer ?? 0] ?? build.drafts[0] };
}

function equip(app: App, network: Network, layout: LayoutWithTables): void {
  const { sheet, needs, processes } = app;
  const inTop = (note: Note): Note => ({ ...note, source: inFolder(app, note.source) });
  sheet.refusals.push(...needs.ask('edits').flatMap(({ value }) => value.map(inTop)));
  sheet.warnings.push(...needs.ask('warnings').flatMap(({ value }) => value.map(inTop)));
  sheet.leftOut.push(...needs.ask('advice').flatMap(({ value }) => value.map(inTop)));
  sheet.leftOut.push(...processes.leftOut, ...needs.skipped.flatMap(describeSkipped).map(inTop));
  refuseAccessToNode(app);
  refuseOtherDatabase(app);
  refuseOtherPorts(app, network.apps);
  writeUploads(app, judgeVolumes(app));
  writeProcesses(app);
  writeHealth(app);
  writeVariables(app, surroundingsOf(app, network));
  writeTables(app, network.apps, layout);
}

/** The apps of `dropped` become comments. */
function applyRules(layout: Arrangement & LayoutWithTables, decisions: Decisions, dropped: readonly string[]) {
  const remarks = new Remarks();
  const all = nameApps(layout, decisions);
  for (const app of all) writeApp(app, layout, dropped.includes(app.key));
  const apps = all.filter(({ sheet }) => !sheet.isOffered);
  for (const store of ['database', 'redis'] as const) assignStore(store, apps, layout);
  const site = connectSite(layout, all, remarks);
  const network = { ...mapNetwork(all, apps, layout.others), site };
  for (const app of apps) equip(app, network, layout);
  judgeOtherServices(layout, all, remarks);
  return { all, remarks };
}

/** Each upload checks this too. The draft does, so that no cluster is created for such a site. */
async function findLostPasswords(folders: FolderReader, apps: readonly App[]): Promise<Note[]> {
  const notes: Note[] = [];
  for (const { build, needs } of apps) {
    if (build?.drafts[0] === undefined) continue;
    const instructions = parseDockerfile(build.drafts[0].dockerfile);
    if (findGeneratedSite(instructions) === undefined) continue;
    const project = await openProject(folders, build.folder);
    const { names: ignored } = await folders.translateGitignore(build.folder);
    const files = needs.code.files.filter((file) => !ignored.some((name) => `${file}/`.startsWith(`${name}/`)));
    const text = await findLostPassword(
      (file) => project.read(file),
      instructions,
      await folders.selectSent(build.folder, files),
    );
    if (text !== undefined) notes.push({ text, source: '' });
  }
  return notes;
}

async function readSheets(folders: FolderReader, folder: string, choices: Choices) {
  const { dockerfile, subfolders } = choices;
  const facts = await readFacts(folders, folder, dockerfile);
  const layout = { ...facts, ...arrange(facts, subfolders) };
  const first = applyRules(layout, choices, []);
  // Another app that can't work must not keep the folder's own from being deployed. But a front end needs its API.
  const dropped = first.all.filter(
    ({ isMain, isApi, build, sheet }) =>
      !isMain && !(isApi === true && build?.problem === undefined) && sheet.refusals.length > 0,
  );
  if (dropped.length === 0) return { layout, ...first };
  const last = applyRules(
    layout,
    choices,
    dropped.map(({ key }) => key),
  );
  last.remarks.refusals.push(...dropped.flatMap(({ sheet }) => sheet.refusals), ...first.remarks.refusals);
  return { layout, ...last };
}

function gather(
  { layout, all, remarks }: Awaited<ReturnType<typeof readSheets>>,
  kind: 'refusals' | 'warnings' | 'leftOut',
): Note[] {
  const notes = [layout, ...all.map(({ sheet }) => sheet), remarks].flatMap((each) => each[kind]);
  return [...new Map(notes.map((note) => [note.text + note.source, note])).values()];
}

/** @throws ClusterError invalidInput */
export async function draftFolder(folders: FolderReader, folder: string, choices: Choices = {}): Promise<FolderDraft> {
  const hidden = { count: 0 };
  const clone = await readerOfClone(folders, folder, () => hidden.count++)
    .then((reader) => readSheets(reader, folder, choices))
    .catch((error: unknown) => {
      if (!ClusterError.is(error, 'invalidInput')) throw error;
      return undefined;
    });
  const found = clone !== undefined && hidden.count === 0 ? clone : await readSheets(folders, folder, choices);
  for (const { key, sheet } of found.all) hidePrivate(sheet, clone?.all.find((each) => each.key === key)?.sheet);
  const comments = clone ? [...gather(clone, 'refusals'), ...gather(clone, 'warnings')] : [];
  const { layout, all } = found;
  const apps = all.map(({ sheet }) => sheet);
  const deployed = all.filter(({ sheet }) => !sheet.isOffered);
  const dockerfiles = new Map(
    deployed.flatMap((app) => {
      const written = chooseDockerfile(app);
      return written === undefined ? [] : [[app.key, written] as const];
    }),
  );
  const { build: own } = layout.parts[0];
  return {
    text: printDraft(
      apps,
      comments.map(({ text }) => text),
    ),
    apps,
    dockerfiles,
    refusals: [...gather(found, 'refusals'), ...(await findLostPasswords(folders, deployed))],
    warnings: gather(found, 'warnings'),
    leftOut: gather(found, 'leftOut'),
    questions: apps.flatMap(({ questions }) => questions),
    options: layout.options,
    unbuilt: own?.problem && { folder: own.folder, refusal: layout.refusals[0]?.text },
    guessedWorkers: new Map(
      deployed.flatMap(({ key, processes }) =>
        processes.types.flatMap(({ isGuess, caveat, command }) =>
          isGuess === true && caveat === undefined ? [[key, command] as const] : [],
        ),
      ),
    ),
    usesCompose: all.some(({ services }) => services.length > 0),
  };
}
