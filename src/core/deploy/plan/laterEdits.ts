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
import type { Facts } from './readFacts';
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

/** `postponed`: there is no user to ask, so the next one is asked. */
type Answer = 'accepted' | 'declined' | 'postponed';

export interface EditReview {
  readonly offered: readonly FileEdit[];
  /** One sentence for each of those. */
  readonly sentences: readonly string[];
  /** What the user has to be told, and the plan to keep. */
  conclude(answer: Answer): { readonly notices: string[]; readonly kept: KeptPlan };
}

const KINDS = ['value', 'command', 'health'] as const;

function titleOf({ kind, name }: FileEdit): string {
  const titles = { value: name, command: `the ${name} command`, health: 'the health check', build: 'the build' };
  return titles[kind];
}

/** Version 0.5.0 copied these values as they were written. That the plan now replaces them is no edit of the files. */
const ONCE_COPIED = [{ name: 'SESSION_DRIVER', before: 'file', now: 'cookie' }];

function isEdited({ name, text, oldHash, isGuessed }: Copied & Pick<FileEdit, 'oldHash'>): boolean {
  // A newer version may find a worker in the same files. The window mentions it as a new need.
  if (isGuessed === true && oldHash === undefined) return false;
  const former = ONCE_COPIED.filter((each) => each.name === name && each.now === text).map(({ before }) => before);
  return ![text, ...former].some((each) => hashOf(each) === oldHash);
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
  const changed = copied.map((each) => ({ ...each, oldHash: hashes[keyOf(each)] })).filter(isEdited);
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

/** What the files have changed for one app. */
interface Comparison {
  readonly app: string;
  readonly offered: readonly FileEdit[];
  readonly notes: readonly Note[];
  /** The app is built as before, unless the user accepts another build. */
  readonly oldBuild?: PlannedApp['build'];
}

async function compare(
  app: string,
  ofFiles: Plan,
  { build }: PlannedApp,
  planned: PlannedApp | undefined,
  readCurrent: (app: string) => Promise<Current>,
): Promise<Comparison> {
  const edits = findEdits(ofFiles, app, planned?.hashes ?? {});
  const buildsDiffer =
    build !== undefined && planned?.build !== undefined && describeBuild(build) !== describeBuild(planned.build);
  if (edits.length === 0 && !buildsDiffer) return { app, offered: [], notes: [] };
  const current = await readCurrent(app);
  const verdicts = edits.map((edit) => ({ edit, verdict: judge(edit, current, planned) }));
  return {
    app,
    offered: verdicts.flatMap(({ edit, verdict }) => (verdict === 'offer' ? edit : [])),
    notes: verdicts.flatMap(({ edit, verdict }) => (typeof verdict === 'object' ? noteOn(edit, verdict.notice) : [])),
    oldBuild: buildsDiffer && current.canKeepBuild ? planned.build : undefined,
  };
}

/** What the cluster keeps of an app after the answer. A postponed edit keeps its old hash, so that it is found again. */
function settle(next: PlannedApp, old: PlannedApp | undefined, found: Comparison, answer: Answer): PlannedApp {
  const takesBuild = answer === 'accepted' && found.offered.some(({ kind }) => kind === 'build');
  const isPostponed = answer === 'postponed' && found.offered.length > 0;
  return {
    ...next,
    build: takesBuild ? next.build : (found.oldBuild ?? next.build),
    hashes: isPostponed ? (old?.hashes ?? {}) : next.hashes,
  };
}

const noteOnPostponed = (edit: FileEdit): Note =>
  noteOn(
    edit,
    `The files have changed ${titleOf(edit)} of ${edit.app}. To apply that, run Deploy This Folder in the window.`,
  );

const noteOnDroppedApps = (old: KeptPlan | undefined, next: KeptPlan): Note[] =>
  Object.keys(old?.apps ?? {})
    .filter((app) => plannedApp(next, app) === undefined)
    .map((app) => ({
      text: `The folder no longer deploys ${app}. If it still runs and is not needed, run Destroy App.`,
      source: '',
    }));

export async function reviewEdits(
  facts: Facts,
  plan: Plan,
  old: KeptPlan | undefined,
  readCurrent: (app: string) => Promise<Current>,
): Promise<EditReview> {
  const next = toKeptPlan(facts, plan, old, { isPlanned: true, isApplied: false });
  const ofFiles = planOfFiles(facts, next);
  const compared: (Comparison & { readonly planned: PlannedApp })[] = [];
  for (const [app, planned] of Object.entries(next.apps))
    compared.push({ ...(await compare(app, ofFiles, planned, plannedApp(old, app), readCurrent)), planned });
  const offered = compared.flatMap((each) => each.offered);
  const notes = [
    ...compared.flatMap((each) => each.notes),
    ...noteOnDroppedApps(old, next),
    // Version 0.4.0 kept no list of what it had shown.
    ...(plannedApp(old, plan.app) === undefined ? [] : listNotes(facts, plan, ofFiles)),
  ];

  const conclude: EditReview['conclude'] = (answer) => {
    const apps = compared.map(
      (each) => [each.app, settle(each.planned, plannedApp(old, each.app), each, answer)] as const,
    );
    const postponed = answer === 'postponed' ? offered.map(noteOnPostponed) : [];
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
