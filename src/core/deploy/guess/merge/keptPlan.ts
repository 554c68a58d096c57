/** Turns a plan into what the cluster keeps of it. */
import { type PlannedApp, type KeptPlan, FIRST_RULES, plannedApp, RULES_VERSION } from '../../../model/keptPlan';
import type { Note } from '../frameworks/framework';
import { buildOf, fieldsOf, keyOf } from './fields';
import { hashOf } from '../../../model/hash';
import { BUILD_KEY, hashOfBuild } from './differences';
import { situationOf, type KeptLayout } from '../plan/earlierPlans';
import { makePlan } from '../plan/makePlan';
import { type Line, type Plan, chosenLines, hasAddressMark } from '../plan/plan';
import type { Facts } from '../plan/readFacts';
import { arrange } from '../plan/rules/arrange';

/** Older notes are forgotten, and may be shown again. */
export const MAX_SHOWN = 3_000;

const usesCompose = ({ parts }: Facts): boolean => parts[0].services.length > 0;

/** The plan that the files alone give, without what the apps have and what the user has changed. */
export function planOfFiles(facts: Facts, kept: KeptLayout & Pick<KeptPlan, 'app' | 'renamed'>): Plan {
  const { app, parts, renamed } = kept;
  const edits = new Map(Object.entries(parts).map(([id, isChosen]) => [id, { isChosen }]));
  return makePlan(facts, { app, existing: new Map(), edits, renamed, ...situationOf(kept) });
}

function toPlannedApp(facts: Facts, own: Line & { kind: 'app' }, plan: Plan, old: PlannedApp | undefined): PlannedApp {
  const lines = plan.lines.filter(({ app }) => app === own.app);
  const release = lines.find((line) => line.kind === 'release');
  const values = chosenLines({ lines }, 'values').flatMap((line) => [...line.values]);
  const addresses = values.flatMap(([name, value]) => (typeof value === 'string' && hasAddressMark(value) ? name : []));
  const build = buildOf(facts, own);
  const fields = lines.flatMap((line) => (line.isChosen ? fieldsOf(line) : []));
  return {
    build,
    release: release?.command === undefined ? undefined : { command: release.command, isDeclared: release.isDeclared },
    guessedWorker: lines.filter((line) => line.kind === 'process').find(({ isGuess }) => isGuess)?.command,
    stopSeconds: Object.fromEntries(
      chosenLines({ lines }, 'process').flatMap(({ type, stopSeconds }) =>
        stopSeconds === undefined ? [] : [[type, stopSeconds]],
      ),
    ),
    // Another clone may lack the .env that has named one.
    addresses: [...new Set([...(old?.addresses ?? []), ...addresses])],
    hashes: {
      ...(build && { [BUILD_KEY]: hashOfBuild(build) }),
      ...Object.fromEntries(fields.map((field) => [keyOf(field), hashOf(field.text)])),
    },
  };
}

export const hashesOf = ({ text, subjects = [text] }: Note): string[] => subjects.map(hashOf);

export function withShown(kept: KeptPlan, notes: readonly Note[]): KeptPlan {
  const all = new Set([...kept.shown, ...notes.flatMap(hashesOf)]);
  return { ...kept, shown: [...all].slice(-MAX_SHOWN) };
}

/** What a later deploy can only mention. Each note is worded for the case that it is new. */
export function listNotes(facts: Facts, plan: Plan, ofFiles: Plan): Note[] {
  const ofLine = (line: Line): Note[] => {
    const { app, source } = line;
    // A folder with a path is only offered if the app may use a bucket.
    if (line.kind === 'folder' && (line.isChosen || line.path === ''))
      return [
        {
          text: `The files put the uploads of ${app} in ${line.path || 'a folder'}. Check that its shared folder is there.`,
          source,
        },
      ];
    if (line.kind !== 'process' || !line.isChosen) return [];
    return [
      { text: `The files ask for ${line.type}=${line.count} in ${app}. Only Scale App changes that number.`, source },
    ];
  };
  const { parts } = arrange(facts, { app: plan.app, existing: new Map(), keptIds: ['/app'], keptFolders: plan.chosen });
  const startScripts = parts.flatMap(({ build, needs: { code, image, procfile } }) => {
    const script = code.scripts['start:prod'] ?? code.scripts['start'];
    const command = procfile.get('web') ?? image.last('CMD').join(' ');
    if (script === undefined || /\b(?:npm|pnpm|yarn)\b/.test(command)) return [];
    const source = `${build?.place ?? ''}package.json`;
    const text = `The start script in ${source} has changed, but the app does not run it. Check the Dockerfile's CMD.`;
    return { text, source, subjects: [script] };
  });
  return [
    ...plan.refusals,
    ...plan.warnings,
    ...plan.leftOut.map((note) => ({ ...note, text: `Left out: ${note.text}.` })),
    ...ofFiles.lines.flatMap(ofLine),
    ...startScripts,
  ];
}

interface Decided extends Pick<KeptPlan, 'isPlanned' | 'renamed'> {
  /** The apps are about to get all that the plan has chosen. */
  readonly isApplied: boolean;
}

export function toKeptPlan(
  facts: Facts,
  plan: Plan,
  old: KeptPlan | undefined,
  { isPlanned, isApplied, renamed }: Decided,
): KeptPlan {
  const parts = Object.fromEntries(
    plan.lines
      .filter(({ kind }) => ['app', 'database', 'redis', 'tables', 'paths'].includes(kind))
      .map(({ id, isDone, isChosen }) => [id, isDone || (isApplied && isChosen)]),
  );
  const rulesVersion = plan.isReleased ? (old?.rulesVersion ?? FIRST_RULES) : RULES_VERSION;
  const layout = { app: plan.app, rulesVersion, parts, folders: plan.chosen, renamed };
  const ofFiles = planOfFiles(facts, layout);
  const apps = isPlanned ? chosenLines(ofFiles, 'app') : [];
  const kept = {
    ...layout,
    isFromFile: false,
    notesVersion: RULES_VERSION,
    isPlanned,
    usesCompose: isPlanned && usesCompose(facts),
    choices: { ...old?.choices, ...Object.fromEntries(plan.lines.map(({ id, isChosen }) => [id, isChosen])) },
    apps: Object.fromEntries(
      apps.map((line) => [line.app, toPlannedApp(facts, line, ofFiles, plannedApp(old, line.app))]),
    ),
    shown: old?.shown ?? [],
  };
  return withShown(kept, isPlanned ? listNotes(facts, plan, ofFiles) : []);
}
