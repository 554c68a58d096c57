/** What a deploy asks and says about the differences between a folder and its apps, and what follows from the answer. */
import { splitCommand, type AppSettings } from '../../model/appSettings';
import { joinNames } from '../../model/format';
import { type KeptPlan, type PlannedApp, plannedApp } from '../../model/keptPlan';
import { describeOrigin } from '../../model/origin';
import type { AppChanges } from '../../ports/apps';
import type { Note } from '../frameworks/framework';
import { copiesOf, hashOf, keyOf, type Copy, type Provenance } from './copies';
import { BUILD_KEY, findDifferences, findOtherBuild, hashOfBuild, type Difference, type Running } from './differences';
import { hashesOf, listNotes, MAX_SHOWN, planOfFiles, toKeptPlan, withShown } from './keptPlan';
import { chosenLines, type ExistingApp, type Line, type Plan } from '../plan/plan';
import type { Facts } from '../plan/readFacts';
import { keepPublicApp, nameApps } from '../plan/rules/apps';
import { describeBuildEdit, describeEdit, describeKept, titleOf } from './text';

export const NO_CHANGES: AppChanges = { values: {}, replaces: {}, settings: {} };

export interface FolderState {
  readonly facts: Facts;
  readonly plan: Plan;
  readonly memory: KeptPlan | undefined;
  readonly renamed: KeptPlan['renamed'];
  readonly existing: ReadonlyMap<string, ExistingApp>;
  /** Present if the user has just agreed to the plan: what its apps have yet to get of it. */
  readonly agreed?: ReadonlyMap<string, AppChanges> | undefined;
  /** Hashes of the notes about values that this workspace has shown. */
  readonly told: readonly string[];
}

export interface Lookups {
  readRunning(app: string): Promise<Running>;
  /** Gives the function that puts the addresses into an app's values. */
  readAddresses(app: string): Promise<(text: string) => string>;
  canBuild(build: PlannedApp['build']): Promise<boolean>;
}

/** `postponed`: there is no user to ask, so the next one is asked. */
export type Answer = 'accepted' | 'declined' | 'postponed';

export interface Conclusion {
  readonly kept: KeptPlan;
  /** By app. */
  readonly changes: ReadonlyMap<string, AppChanges>;
  readonly notices: string[];
  readonly told: string[];
}

export interface EditReview {
  /** One for each change that is offered, with its old and new state and its file. */
  readonly sentences: readonly string[];
  /** One for each app that can no longer be built as before. With any, the changes can only be accepted. */
  readonly lostBuilds: readonly string[];
  conclude(answer: Answer): Conclusion;
}

interface Comparison {
  readonly app: string;
  readonly next: PlannedApp;
  readonly planned: PlannedApp | undefined;
  readonly running: Running;
  readonly pending: AppChanges;
  readonly differences: readonly Difference[];
  /** The user has just seen the plan of this new app, so nothing about it is news. */
  readonly isFresh: boolean;
  readonly build: { old: PlannedApp['build']; isAsked: boolean; isLost: boolean; sentence: string } | undefined;
  /** The file of each value that the files have for it. */
  readonly sources: ReadonlyMap<string, string>;
}

function readSources(facts: Facts, { app, renamed, parts }: KeptPlan, owner: string): Map<string, string> {
  const situation = { app, existing: new Map(), renamed, keptIds: Object.keys(parts) };
  const found = nameApps(keepPublicApp(facts, situation), situation).find(({ name }) => name === owner);
  return new Map(found?.variables.flatMap(({ name, value, source }) => (value ? [[name, source] as const] : [])));
}

export const listCopies = (ofFiles: Plan, app: string, sources: Comparison['sources']): Copy[] =>
  ofFiles.lines.flatMap((line) => (line.app === app ? copiesOf(line, (name) => sources.get(name)) : []));

/** Only the cluster knows whether the name of a service is free. An app that has not got that name stays with its own. */
const hostOf = ({ app, internalName, source }: Line & { kind: 'app' }, { settings }: Running): Copy[] =>
  internalName === undefined || settings.internalName === app
    ? []
    : [{ kind: 'host', name: '', text: internalName, source, isChosen: true }];

async function compare(
  state: FolderState,
  kept: KeptPlan,
  ofFiles: Plan,
  line: Line & { kind: 'app' },
  lookups: Lookups,
) {
  const { app, source } = line;
  const next = plannedApp(kept, app);
  if (next === undefined) return [];
  const planned = plannedApp(state.memory, app);
  const pending = state.agreed?.get(app) ?? NO_CHANGES;
  const now = await lookups.readRunning(app);
  const running = {
    ...now,
    config: { ...now.config, ...pending.values },
    settings: { ...now.settings, ...pending.settings },
  };
  const sources = readSources(state.facts, kept, app);
  const copies = [...listCopies(ofFiles, app, sources), ...hostOf(line, running)];
  const differences = findDifferences(app, copies, planned, running, await lookups.readAddresses(app));

  const isReleased = state.existing.get(app)?.isReleased === true;
  const other = isReleased ? findOtherBuild(next.build, state.facts.top, planned, running.origin) : undefined;
  const isLost = other !== undefined && !(await lookups.canBuild(other.old));
  const build = other && {
    old: other.old,
    isLost,
    isAsked: isLost || !other.isDeclined,
    sentence: describeBuildEdit(app, other.old, next.build, source),
  };
  const isFresh = planned === undefined && !isReleased;
  return [{ app, next, planned, running, pending, differences, isFresh, build, sources } satisfies Comparison];
}

const offersOf = ({ differences }: Comparison): Difference[] =>
  differences.filter(({ verdict }) => verdict === 'offer');

function provenanceAfter({ verdict, text, wanted = '', now, provenance }: Difference, answer: Answer): Provenance {
  if (verdict === 'offer' && answer === 'postponed') return provenance;
  if (text === undefined) return provenance.drop();
  if (verdict === 'same' && now === wanted) return provenance.give(text, wanted, now);
  // From now on, an address that can't be compared is named only if the files change it.
  if (verdict === 'same')
    return provenance.isNew && text.includes('\0') ? provenance.give(text, text, text) : provenance;
  return verdict === 'offer' && answer === 'accepted' ? provenance.give(text, wanted, now) : provenance.keep(now);
}

/** What the cluster keeps of an app after the answer. */
function settle({ next, planned, differences, build, running }: Comparison, answer: Answer): PlannedApp {
  const isTaken = build === undefined || (build.isAsked && answer === 'accepted');
  const isPostponed = build?.isAsked === true && answer === 'postponed';
  const top = next.build?.top ?? (running.origin ?? planned?.build)?.top;
  const hashes = differences.flatMap((each) => provenanceAfter(each, answer).entries(keyOf(each)));
  return {
    ...next,
    build: isTaken ? next.build && { ...next.build, top } : build.old,
    hashes: Object.fromEntries(isPostponed ? hashes : [[BUILD_KEY, hashOfBuild(next.build)], ...hashes]),
  };
}

function settingsAfter(current: AppSettings, edits: readonly Difference[]): Partial<AppSettings> {
  const commands = new Map<string, string | undefined>(current.commands.map(splitCommand));
  for (const { kind, name, wanted } of edits) if (kind === 'command') commands.set(name, wanted);
  const lines = [...commands].flatMap(([type, command]) => (command === undefined ? [] : `${type}: ${command}`));
  const forBuild = edits.flatMap(({ name, isForBuild }) => (isForBuild === true ? name : []));
  const internalName = edits.find(({ kind }) => kind === 'host')?.wanted;
  return {
    ...(edits.some(({ kind }) => kind === 'command') && { commands: lines }),
    ...(forBuild.length > 0 && { buildValues: [...current.buildValues, ...forBuild] }),
    ...(internalName !== undefined && { internalName }),
  };
}

function changesOf(found: Comparison, answer: Answer): AppChanges {
  const { pending, running } = found;
  const edits = answer === 'accepted' ? offersOf(found) : [];
  const values = edits.filter(({ kind }) => kind === 'value');
  return {
    values: { ...pending.values, ...Object.fromEntries(values.map(({ name, wanted = '' }) => [name, wanted])) },
    replaces: Object.fromEntries(values.map(({ name, now = null }) => [name, now])),
    settings: { ...pending.settings, ...settingsAfter(running.settings, edits) },
  };
}

/** A note that is shown once in each workspace. Without a text, the user knows it already. */
interface Telling {
  readonly hash: string;
  readonly text: string | undefined;
}

function tellDifferences(found: Comparison, answer: Answer): Telling[] {
  const { app, differences, build, isFresh, sources, next } = found;
  const postponed = (what: string): string =>
    `The files have changed ${what} of ${app}. To apply that, run Deploy This Folder in the window.`;
  const ofCopies = differences.flatMap((each): Telling[] => {
    const { verdict, now, text } = each;
    if (verdict === 'same' || (verdict === 'offer' && answer === 'accepted')) return [];
    const hash = hashOf(JSON.stringify([app, keyOf(each), now, text]));
    if (verdict === 'offer') return [{ hash, text: answer === 'postponed' ? postponed(titleOf(each)) : undefined }];
    return [{ hash, text: isFresh ? undefined : describeKept(app, each, sources.has(each.name)) }];
  });
  if (build?.isAsked !== true || answer !== 'postponed') return ofCopies;
  return [
    { hash: hashOf(describeOrigin(build.old) + describeOrigin(next.build)), text: postponed('the build') },
    ...ofCopies,
  ];
}

/** `isKnown` says whether a hash was told before. They have the form that version 0.5.0 kept in the cluster. */
function tellOwnValues({ app, running, isFresh }: Comparison, ofFiles: Plan, isKnown: (hash: string) => boolean) {
  return ofFiles.lines.flatMap((line): Telling[] => {
    if (line.kind !== 'envFile' || line.app !== app) return [];
    const all = [...line.values].map(([name, value]) => ({
      name,
      value,
      hash: hashOf(`${name} ${JSON.stringify(value)}`),
    }));
    const news = all.filter(({ name, value, hash }) => !isFresh && !isKnown(hash) && value !== running.config[name]);
    const names = joinNames(news.map(({ name }) => name));
    const text = `${line.source} and ${app} differ in ${names}. Only Set App Configuration sends values from that file.`;
    return all.map((each) => ({ hash: each.hash, text: each === news[0] ? text : undefined }));
  });
}

/** The plan keeps such an app while it exists, so that a push still builds the right folder. */
function findDropped({ memory, existing }: FolderState, kept: KeptPlan) {
  return Object.entries(memory?.apps ?? {})
    .filter(([app]) => plannedApp(kept, app) === undefined && existing.has(app))
    .map(([app, planned]) => {
      const data = existing.get(app)?.hasDatabase === true ? ' Its database is not moved to another app.' : '';
      const text = `The folder no longer deploys ${app}.${data} If it is not needed, run Destroy App.`;
      return { app, planned, note: { text, source: '' } satisfies Note };
    });
}

export async function reviewEdits(state: FolderState, lookups: Lookups): Promise<EditReview> {
  const { facts, plan, memory, renamed, agreed } = state;
  const next = toKeptPlan(facts, plan, memory, { isPlanned: true, isApplied: agreed !== undefined, renamed });
  const ofFiles = planOfFiles(facts, next);
  const compared: Comparison[] = [];
  for (const line of chosenLines(plan, 'app')) compared.push(...(await compare(state, next, ofFiles, line, lookups)));
  const dropped = findDropped(state, next);
  // Version 0.4.0 kept no list of what it had shown.
  const isSeen = agreed !== undefined || plannedApp(memory, plan.app) === undefined;
  const notes = [...dropped.map(({ note }) => note), ...(isSeen ? [] : listNotes(facts, plan, ofFiles))];
  const known = new Set([...(memory?.shown ?? []), ...state.told]);
  const isKnown = (hash: string): boolean => known.has(hash);

  function conclude(answer: Answer): Conclusion {
    const tellings = compared.flatMap((each) => [
      ...tellDifferences(each, answer),
      ...tellOwnValues({ ...each, isFresh: isSeen }, ofFiles, isKnown),
    ]);
    const apps = [
      ...dropped.map(({ app, planned }) => [app, planned] as const),
      ...compared.map((each) => [each.app, settle(each, answer)] as const),
    ];
    return {
      kept: withShown({ ...next, apps: Object.fromEntries(apps) }, notes),
      changes: new Map(compared.map((each) => [each.app, changesOf(each, answer)])),
      notices: [
        ...tellings.flatMap(({ hash, text }) => (text === undefined || isKnown(hash) ? [] : text)),
        ...notes.flatMap((note) => (hashesOf(note).every(isKnown) ? [] : note.text)),
      ],
      told: [...new Set([...state.told, ...tellings.map(({ hash }) => hash)])].slice(-MAX_SHOWN),
    };
  }
  return {
    sentences: compared.flatMap((each) => [
      ...(each.build?.isAsked === true ? [each.build.sentence] : []),
      ...offersOf(each).map((edit) => describeEdit(each.app, edit)),
    ]),
    lostBuilds: compared.flatMap(({ app, build }) =>
      build?.isLost === true ? `${app} is built from ${describeOrigin(build.old)}, which this folder lacks.` : [],
    ),
    conclude,
  };
}
