/** Turns a plan into what the cluster keeps of it. */
import { createHash } from 'node:crypto';
import { type PlannedApp, type KeptPlan, plannedApp } from '../../model/keptPlan';
import type { Note } from '../frameworks/framework';
import { makePlan } from './makePlan';
import { type Line, type Plan, chosenLines } from './plan';
import type { Facts } from './readFacts';
import { showCommand } from './text/lines';

/** One thing that a plan copies from the folder's files into an app. */
export interface Copied {
  readonly app: string;
  readonly kind: 'value' | 'command' | 'health' | 'build';
  /** The name of the value or of the process type. */
  readonly name: string;
  readonly text: string;
  /** The same without secrets. Empty for a value. */
  readonly shown: string;
  readonly isChosen: boolean;
  readonly isForBuild?: boolean;
  readonly isGuessed?: boolean;
}

/** Older notes are forgotten, and may be shown again. */
const MAX_SHOWN = 3_000;

export const hashOf = (text: string): string => createHash('sha256').update(text).digest('base64url').slice(0, 8);
export const keyOf = ({ kind, name }: Pick<Copied, 'kind' | 'name'>): string => `${kind}/${name}`;

export const usesCompose = ({ parts }: Facts): boolean => parts[0].services.length > 0;

export const describeBuild = ({ place, dockerfile, stage }: NonNullable<PlannedApp['build']>): string =>
  `${place}${dockerfile}, ${stage === undefined ? 'last stage' : `stage ${stage}`}`;

function buildOf({ deploys, place, port }: Line & { kind: 'app' }): PlannedApp['build'] {
  if (deploys?.kind !== 'docker') return undefined;
  return { place, dockerfile: deploys.dockerfile ?? 'Dockerfile', stage: deploys.stage, port };
}

/** The plan that the files alone give, without what the apps have and what the user has changed. */
export function planOfFiles(facts: Facts, { app, parts }: Pick<KeptPlan, 'app' | 'parts'>): Plan {
  const edits = new Map(Object.entries(parts).map(([id, isChosen]) => [id, { isChosen }]));
  return makePlan(facts, { app, existing: new Map(), edits, keptIds: Object.keys(parts) });
}

export function copiedBy(line: Line): Copied[] {
  const { app, isChosen } = line;
  const one = (kind: Copied['kind'], name: string, text: string, shown = text): Copied => ({
    app,
    kind,
    name,
    text,
    shown,
    isChosen,
  });
  if (line.kind === 'health') return [one('health', '', line.path)];
  if ('command' in line && line.command !== undefined) {
    const type = line.kind === 'process' ? line.type : line.kind;
    return [{ ...one('command', type, line.command, showCommand(line.command)), isGuessed: 'isGuessed' in line }];
  }
  if (line.kind === 'values')
    return line.declared.flatMap((name) => {
      const value = line.values.get(name);
      return typeof value === 'string'
        ? { ...one('value', name, value, ''), isForBuild: line.forBuild.includes(name) }
        : [];
    });
  const build = line.kind === 'app' ? buildOf(line) : undefined;
  return build === undefined ? [] : [one('build', '', describeBuild(build))];
}

function toPlannedApp(own: Line & { kind: 'app' }, plan: Plan, old: PlannedApp | undefined): PlannedApp {
  const lines = plan.lines.filter(({ app }) => app === own.app);
  const release = lines.find((line) => line.kind === 'release');
  const values = chosenLines({ lines }, 'values').flatMap((line) => [...line.values]);
  const addresses = values.flatMap(([name, value]) => (typeof value === 'string' && value.includes('\0') ? name : []));
  return {
    build: buildOf(own),
    release: release?.command === undefined ? undefined : { command: release.command, isDeclared: release.isDeclared },
    stopSeconds: Object.fromEntries(
      chosenLines({ lines }, 'process').flatMap(({ type, stopSeconds }) =>
        stopSeconds === undefined ? [] : [[type, stopSeconds]],
      ),
    ),
    // Another clone may lack the .env that has named one.
    addresses: [...new Set([...(old?.addresses ?? []), ...addresses])],
    hashes: Object.fromEntries(lines.flatMap(copiedBy).map((copied) => [keyOf(copied), hashOf(copied.text)])),
  };
}

export const hashesOf = ({ text, subjects = [text] }: Note): string[] => subjects.map(hashOf);

export const withShown = (kept: KeptPlan, notes: readonly Note[]): KeptPlan => ({
  ...kept,
  shown: [...new Set([...kept.shown, ...notes.flatMap(hashesOf)])].slice(-MAX_SHOWN),
});

/** What a later deploy can only mention. Each note is worded for the case that it is new. */
export function listNotes(facts: Facts, plan: Plan, ofFiles: Plan): Note[] {
  const ofLine = (line: Line): Note[] => {
    const { app, source } = line;
    if (line.kind === 'envFile')
      return [...line.values].map(([name, value]) => ({
        text: `${name} in ${source} is new or has changed. Only Set App Configuration sends it to ${app}.`,
        source,
        subjects: [`${name} ${JSON.stringify(value)}`],
      }));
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
  const startScripts = facts.parts.flatMap(({ build, needs: { code, image, procfile } }) => {
    const script = code.scripts['start:prod'] ?? code.scripts['start'];
    const command = procfile.get('web') ?? image.last('CMD').join(' ');
    if (script === undefined || /\b(?:npm|pnpm|yarn)\b/.test(command)) return [];
    const source = `${build?.place ?? ''}package.json`;
    const text = `The start script in ${source} has changed, but the app does not run it. Check the Dockerfile's CMD.`;
    return { text, source, subjects: [script] };
  });
  return [
    ...plan.refusals,
    ...plan.leftOut.map((note) => ({ ...note, text: `Left out: ${note.text}.` })),
    ...ofFiles.lines.flatMap(ofLine),
    ...startScripts,
  ];
}

/** `isApplied`: the apps are about to get all that the plan has chosen. */
export function toKeptPlan(
  facts: Facts,
  plan: Plan,
  old: KeptPlan | undefined,
  { isPlanned, isApplied }: { readonly isPlanned: boolean; readonly isApplied: boolean },
): KeptPlan {
  const parts = Object.fromEntries(
    plan.lines
      .filter(({ kind }) => kind === 'app' || kind === 'database' || kind === 'redis')
      .map(({ id, isDone, isChosen }) => [id, isDone || (isApplied && isChosen)]),
  );
  const ofFiles = planOfFiles(facts, { app: plan.app, parts });
  const apps = isPlanned ? chosenLines(ofFiles, 'app') : [];
  const kept = {
    app: plan.app,
    isPlanned,
    usesCompose: isPlanned && usesCompose(facts),
    choices: { ...old?.choices, ...Object.fromEntries(plan.lines.map(({ id, isChosen }) => [id, isChosen])) },
    parts,
    apps: Object.fromEntries(apps.map((line) => [line.app, toPlannedApp(line, ofFiles, plannedApp(old, line.app))])),
    shown: old?.shown ?? [],
  };
  return withShown(kept, isPlanned ? listNotes(facts, plan, ofFiles) : []);
}
