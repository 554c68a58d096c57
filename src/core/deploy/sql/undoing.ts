/** Which SQL files undo others although their names don't say so. They are judged by their statements, and by their place among the rest. */
import { basename, dirname } from 'node:path/posix';
import { isSampleData } from './includes';
import type { SqlFile } from './sqlFile';
import { listStatements, losesData, onlyRemove, type Statement } from './statements';

/** In a database with tables, both run only if the user picks them. An empty one has no data to lose, so it gets a file that only may undo. */
export type Undoing = 'undoes' | 'mayUndo';

interface Step {
  readonly file: SqlFile;
  /** The folder that has the step. */
  readonly folder: string;
  /** Its name without the direction. */
  readonly stem: string;
  readonly number: string | undefined;
  readonly statements: readonly Statement[];
  readonly onlyRemoves: boolean;
}

const NUMBER = /^[vu]?0*(\d+(?:[._-]\d+)*)(?![a-z\d])|^[vu]?0*(\d+)/i;
const DIRECTION = /(?:^|[._-])(?:up|do|down|undo|rollback|revert)(?=\.|$)/gi;
/** People give such numbers to scripts that are no steps. */
const FIRST_OR_LAST = /^(?:0|9{2,})$/;
const MIGRATIONS = /(?:^|\/)migrat(?:e|ions?)\/$/i;
const DROPS_ALL = /\bdrop (?:owned |schema (?:if exists )?public\b)/;

function toStep(file: SqlFile): Step {
  const stemOf = (name: string): string =>
    basename(name)
      .replace(/\.\w*sql$/i, '')
      .replaceAll(DIRECTION, '');
  const hasOwnFolder =
    stemOf(file.name) === '' || (!NUMBER.test(stemOf(file.name)) && NUMBER.test(basename(dirname(file.name))));
  const place = hasOwnFolder ? dirname(file.name) : file.name;
  const [, whole, start] = NUMBER.exec(stemOf(place)) ?? [];
  const statements = /drop|truncate|delete|update|using null/i.test(file.text) ? listStatements(file.text) : [];
  return {
    file,
    folder: `${dirname(place)}/`,
    stem: stemOf(place),
    number: whole ?? start,
    statements,
    onlyRemoves: onlyRemove(statements) && !/^[ \t]*\\i/m.test(file.text),
  };
}

function groupSteps(steps: readonly Step[], keyOf: (step: Step) => string): (step: Step) => readonly Step[] {
  const groups = new Map<string, Step[]>(steps.map((step) => [keyOf(step), []]));
  for (const step of steps) groups.get(keyOf(step))?.push(step);
  return (step) => groups.get(keyOf(step)) ?? [];
}

/** The things that it removes and that `other` has made, unless it also does something else. */
function findReversed({ onlyRemoves, statements }: Step, { file }: Step): string[] {
  if (!onlyRemoves) return [];
  const made = [...file.defines, ...file.fills];
  // Altering a table undoes neither its creation nor its rows.
  const added = made.filter((name) => !file.tables.includes(name.replace(/\..*/, '')) && !file.fills.includes(name));
  return statements.flatMap(({ bare }) => {
    const words = new Set(bare.split(/[^\p{L}\w]+/u));
    return (bare.startsWith('alter table') ? added : made).filter((name) =>
      name.split('.').every((word) => words.has(word)),
    );
  });
}

/** Whether its name or its folder looks like an addition to those of `other`. */
function isSecond({ folder, stem }: Step, other: Step): boolean {
  if (folder === other.folder) return stem !== other.stem && stem.startsWith(other.stem);
  return folder.startsWith(other.folder.slice(0, -1)) || (MIGRATIONS.test(other.folder) && !MIGRATIONS.test(folder));
}

/** `files` are in the order of their names, and include the downward ones. */
export function findUndoing(files: readonly SqlFile[]): Map<string, Undoing> {
  const all = files.map(toStep);
  const isDownward = ({ file }: Step): boolean => file.isDownward;
  const steps = all.filter((step) => !isDownward(step) && step.file.flaw === undefined);
  const keyOf = ({ number, stem }: Step): string => number ?? stem;
  const withKey = groupSteps(steps, keyOf);
  const downwardOf = groupSteps(all.filter(isDownward), keyOf);
  const numbered = steps.filter(({ number }) => number !== undefined);
  const sequenceAt = groupSteps(numbered, ({ folder }) => folder);
  const folders = [...new Set(numbered.map(({ folder }) => folder))];
  const twinsOf = (step: Step): Step[] =>
    withKey(step).filter(
      (twin) => step.number !== undefined && twin !== step && (twin.folder === step.folder || !isSampleData(twin.file)),
    );
  const isBelow = (step: Step, folder: string): boolean => step.folder !== folder && step.folder.startsWith(folder);

  const firstMakers = new Map(numbered.toReversed().flatMap((step) => step.file.defines.map((name) => [name, step])));

  /** Of two twins, one removes what the other makes. The maker is the one that undoes if the thing was there before them. */
  function restores(maker: Step, remover: Step): boolean {
    const isOlder = (name: string): boolean => (firstMakers.get(name) ?? maker).number !== maker.number;
    return findReversed(remover, maker).some(
      (name) => isSecond(maker, remover) || (!isSecond(remover, maker) && isOlder(name)),
    );
  }
  const reverses = (step: Step, twin: Step): boolean => findReversed(step, twin).length > 0 && !restores(twin, step);

  /** A folder whose first file reverses its twin elsewhere mirrors that one's folder, whatever its other files do. */
  function isMirror(step: Step): boolean {
    const [first = step] = sequenceAt(step);
    const mirrored = twinsOf(first).find((twin) => twin.folder !== first.folder && reverses(first, twin));
    return mirrored !== undefined && twinsOf(step).some(({ folder }) => folder === mirrored.folder);
  }
  const mirrors = new Set(numbered.filter(isMirror));

  function judgeUnnumbered(step: Step): Undoing | undefined {
    const { onlyRemoves, statements } = step;
    const dropsTables = statements.some(({ bare }) => /\bdrop (?:table|schema|owned) /.test(bare));
    const isBesideSequence = folders.some((folder) => step.folder.startsWith(folder));
    if (onlyRemoves && (dropsTables || isBesideSequence)) return 'undoes';
    // As `rollback_002.sql` does.
    const namesStep = step.stem
      .match(/\d{3,}/g)
      ?.some((digits) => numbered.some(({ stem }) => /\d+/.exec(stem)?.[0] === digits));
    return onlyRemoves || namesStep === true || statements.some(losesData) ? 'mayUndo' : undefined;
  }

  function judgeNumbered(step: Step, twins: readonly Step[]): Undoing | undefined {
    if (twins.some((twin) => reverses(step, twin))) return 'undoes';
    const sequence = sequenceAt(step);
    // Another folder may have a sequence of its own, whose numbers are the same by chance.
    const hasOwnTables = sequence.some(({ file }) => file.kind === 'tables');
    const isCopyOf = (twin: Step): boolean =>
      twin.stem === step.stem &&
      (isBelow(step, twin.folder) || (isSecond(step, twin) && !hasOwnTables && !step.file.hasRows));
    if (twins.some((twin) => restores(step, twin) || isCopyOf(twin))) return 'mayUndo';
    if (!step.onlyRemoves && !step.statements.some(losesData)) return undefined;
    const hasPrevious = sequence.some(({ number }) => Number(number) === Number(step.number) - 1);
    const isRival = (twin: Step): boolean =>
      twin.file.tables.some((table) => step.file.tables.includes(table)) ||
      ((twin.folder === step.folder || !hasOwnTables) && (step.onlyRemoves || !twin.onlyRemoves));
    const isApartFrom = (folder: string): boolean =>
      isBelow(step, folder) || (folder !== step.folder && !MIGRATIONS.test(step.folder));
    const isOutside =
      (step.onlyRemoves && FIRST_OR_LAST.test(step.number ?? '') && !hasPrevious) ||
      (sequence.every(({ onlyRemoves }) => onlyRemoves) && folders.some(isApartFrom));
    const dropsAll = step.statements.some(({ bare }) => DROPS_ALL.test(bare));
    return twins.some(isRival) || isOutside || dropsAll ? 'mayUndo' : undefined;
  }

  function judge(step: Step): Undoing | undefined {
    if (mirrors.has(step)) return 'undoes';
    const twins = twinsOf(step).filter((twin) => !mirrors.has(twin));
    const isForward = downwardOf(step).some(({ stem }) => twins.length === 0 || stem === step.stem);
    if (isForward && !twins.some(({ stem }) => stem === step.stem)) return undefined;
    return step.number === undefined ? judgeUnnumbered(step) : judgeNumbered(step, twins);
  }
  return new Map(
    steps.flatMap((step) => [judge(step)].flatMap((verdict) => (verdict ? [[step.file.name, verdict]] : []))),
  );
}
