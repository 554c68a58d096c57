/**
 * Compares the folder's files with the kept plan. An edit is offered only if the app still has what the plan gave it, so it never
 * overwrites what the user has set since.
 */
import {
  copiedBy,
  describeBuild,
  hashesOf,
  hashOf,
  keyOf,
  listNotes,
  planOfFiles,
  toKeptPlan,
  withShown,
  type Copied,
} from './keptPlan';
import type { Facts } from './parts';
import { type AppSettings, DEFAULT_SETTINGS, splitCommand } from '../../model/appSettings';
import { type KeptPlan, type PlannedApp, plannedApp } from '../../model/keptPlan';
import type { Note } from '../frameworks/framework';
import type { Plan } from './plan';

/** Without `text`, the files no longer have it. */
export type FileEdit = Omit<Copied, 'text'> & { readonly text?: string; readonly oldHash: string | undefined };

/** What an app has now. */
export interface Current {
  readonly config: Readonly<Record<string, string>>;
  readonly settings: AppSettings;
  /** Whether the folder still has the Dockerfile and the stage of the kept plan. */
  readonly canKeepBuild: boolean;
}

export interface EditReview {
  readonly offered: readonly FileEdit[];
  /** One sentence for each of those. */
  readonly sentences: readonly string[];
  /** What the user has to be told, and the plan to keep. `postponed`: there is no user to ask, so the next one is asked. */
  conclude(answer: 'accepted' | 'declined' | 'postponed'): { readonly notices: string[]; readonly kept: KeptPlan };
}

const KINDS = ['value', 'command', 'health'] as const;

function titleOf({ kind, name }: FileEdit): string {
  const titles = { value: name, command: `the ${name} command`, health: 'the health check', build: 'the build' };
  return titles[kind];
}

function findEdits(ofFiles: Plan, app: string, hashes: PlannedApp['hashes']): FileEdit[] {
  const copied = ofFiles.lines.filter((line) => line.app === app).flatMap(copiedBy);
  const keys = new Set(copied.map(keyOf));
  const removed = Object.entries(hashes).flatMap(([key, oldHash]) => {
    const kind = KINDS.find((each) => key.startsWith(`${each}/`));
    return kind === undefined || keys.has(key)
      ? []
      : { app, kind, name: key.slice(kind.length + 1), shown: '', isChosen: true, oldHash };
  });
  const changed = copied
    .map((each) => ({ ...each, oldHash: hashes[keyOf(each)] }))
    .filter(({ text, oldHash }) => hashOf(text) !== oldHash);
  return [...changed, ...removed];
}

/** For `git push`, which applies no edit. */
export function listEdited(facts: Facts, kept: KeptPlan, app: string): string[] {
  const hashes = plannedApp(kept, app)?.hashes;
  return hashes === undefined ? [] : findEdits(planOfFiles(facts, kept), app, hashes).map(titleOf);
}

function currentText({ kind, name }: FileEdit, { config, settings }: Current): string | undefined {
  if (kind === 'health')
    return settings.healthCheck === DEFAULT_SETTINGS.healthCheck ? undefined : settings.healthCheck;
  return new Map(kind === 'value' ? Object.entries(config) : settings.commands.map(splitCommand)).get(name);
}

/** Gives `offer`, a notice, or nothing. Without `planned`, it is unknown who has made a difference, so that is only named. */
function judge(
  edit: FileEdit,
  current: Current,
  planned: PlannedApp | undefined,
): 'offer' | { notice: string } | undefined {
  const { app, kind, name, text, oldHash } = edit;
  if (kind === 'build') {
    if (planned?.build === undefined || describeBuild(planned.build) === text) return undefined;
    return current.canKeepBuild ? 'offer' : { notice: `${app} is now built from ${edit.shown}.` };
  }
  const now = currentText(edit, current);
  // A new process type is offered with the rest of the plan.
  if (now === text || (kind === 'command' && name !== 'web' && now === undefined)) return undefined;
  const command = kind === 'value' ? 'Set App Configuration' : 'App Settings';
  const isUntouched = (now === undefined ? undefined : hashOf(now)) === oldHash;
  // The release that still runs may need the value.
  if (text === undefined && (kind !== 'command' || !isUntouched))
    return { notice: `The files no longer set ${titleOf(edit)}, but ${app} keeps it. To remove it, run ${command}.` };
  // A new health path would first be tried on the release that still runs, which may lack it.
  if (planned !== undefined && isUntouched && edit.isChosen && kind !== 'health') return 'offer';
  // An address can't be compared, because the plan has only its mark.
  if (oldHash === undefined && text?.includes('\0') === true) return undefined;
  return {
    notice: `The files and ${app} differ in ${titleOf(edit)}, and the app keeps its own. To change that, run ${command}.`,
  };
}

function describeEdit(edit: FileEdit): string {
  const { app, kind, name, text, shown } = edit;
  if (text !== undefined) return `Set ${titleOf(edit)} of ${app}${shown === '' ? '' : `: ${shown}`}`;
  const isWorker = kind === 'command' && name !== 'web' && name !== 'release';
  return `Remove ${titleOf(edit)} of ${app}${isWorker ? ', and its processes unless the Procfile has them' : ''}`;
}

export async function reviewEdits(
  facts: Facts,
  plan: Plan,
  old: KeptPlan | undefined,
  readCurrent: (app: string) => Promise<Current>,
): Promise<EditReview> {
  const next = toKeptPlan(facts, plan, old, { isPlanned: true, isApplied: false });
  const ofFiles = planOfFiles(facts, next);
  const offered: FileEdit[] = [];
  const notes: Note[] = [];
  const keptBuilds = new Map<string, PlannedApp['build']>();
  for (const [app, { build }] of Object.entries(next.apps)) {
    const planned = plannedApp(old, app);
    const edits = findEdits(ofFiles, app, planned?.hashes ?? {});
    const buildsDiffer =
      build !== undefined && planned?.build !== undefined && describeBuild(build) !== describeBuild(planned.build);
    if (edits.length === 0 && !buildsDiffer) continue;
    const current = await readCurrent(app);
    if (buildsDiffer && current.canKeepBuild) keptBuilds.set(app, planned.build);
    for (const edit of edits) {
      const verdict = judge(edit, current, planned);
      if (verdict === 'offer') offered.push(edit);
      else if (verdict !== undefined) notes.push(noteOn(edit, verdict.notice));
    }
  }
  for (const app of Object.keys(old?.apps ?? {}).filter((name) => plannedApp(next, name) === undefined))
    notes.push({
      text: `The folder no longer deploys ${app}. If it still runs and is not needed, run Destroy App.`,
      source: '',
    });
  // Version 0.4.0 kept no list of what it had shown.
  if (plannedApp(old, plan.app) !== undefined) notes.push(...listNotes(facts, plan, ofFiles));

  const conclude: EditReview['conclude'] = (answer) => {
    const apps = Object.entries(next.apps).map(([app, planned]): [string, PlannedApp] => {
      const own = offered.filter((edit) => edit.app === app);
      const takesBuild = answer === 'accepted' && own.some(({ kind }) => kind === 'build');
      const build = takesBuild ? planned.build : (keptBuilds.get(app) ?? planned.build);
      const hashes = answer === 'postponed' && own.length > 0 ? (plannedApp(old, app)?.hashes ?? {}) : planned.hashes;
      return [app, { ...planned, build, hashes }];
    });
    const postponed = (answer === 'postponed' ? offered : []).map((edit) =>
      noteOn(
        edit,
        `The files have changed ${titleOf(edit)} of ${edit.app}. To apply that, run Deploy This Folder in the window.`,
      ),
    );
    const shown = new Set(old?.shown);
    const fresh = [...postponed, ...notes].filter((note) => hashesOf(note).some((hash) => !shown.has(hash)));
    return {
      notices: fresh.map(({ text }) => text),
      kept: withShown({ ...next, apps: Object.fromEntries(apps) }, fresh),
    };
  };
  return { offered, sentences: offered.map(describeEdit), conclude };
}

/** It is shown again when the same thing is edited again. */
const noteOn = (edit: FileEdit, text: string): Note => ({
  text,
  source: '',
  subjects: [JSON.stringify([text, edit.oldHash, edit.text])],
});

/** The settings of an app after its edits. */
export function withEdits(settings: AppSettings, edits: readonly FileEdit[]): AppSettings {
  const commands = new Map<string, string | undefined>(settings.commands.map(splitCommand));
  for (const { kind, name, text } of edits) if (kind === 'command') commands.set(name, text);
  const forBuild = edits.flatMap(({ name, isForBuild }) => (isForBuild === true ? name : []));
  return {
    ...settings,
    commands: [...commands].flatMap(([type, command]) => (command === undefined ? [] : `${type}: ${command}`)),
    buildValues: [...new Set([...settings.buildValues, ...forBuild])],
  };
}
