/** The variables of the .env files that a deploy with the file offers to send. */
import path from 'node:path';
import { APP_LIMITS } from '../../defaults/apps';
import type { EnvVariable } from '../../hiding/hideValues';
import { isPublicName } from '../../model/apps/buildVariables';
import { variableOf } from '../../model/data/databaseNames';
import { messageOf } from '../../model/errors';
import { checkConfigKey, lengthProblem } from '../../model/nameRules';
import { asPlace } from '../../model/deploys/origin';
import { REDIS_VARIABLE } from '../../model/data/redis';
import type { FolderReader } from '../../ports/programs';
import { openImage } from '../dockerfile/inImage';
import { withStage } from '../dockerfile/stages';
import {
  isDebugSwitch,
  distinctChoices,
  isOnlyExample,
  isReadWith,
  pointsToThisComputer,
  replacesGenerated,
} from '../env/ownRules';
import { readConfigFile, readConfigLines, type ConfigLine, type VariableRules } from '../env/configLines';
import { valuesIn } from '../env/envValues';
import { EXAMPLE_FILE } from '../env/readEnvVariables';
import { readDockerfile } from '../source/origin';
import { ENV_FILES } from '../source/publicVariables';
import { buildOf, type NamedApp } from './appFile';
import { databasesOf, type LiveApp } from './fields';

export interface OfferedVariable {
  readonly app: string;
  readonly name: string;
  readonly value: string;
  /** The path of its file. */
  readonly source: string;
  /** The deis.jsonc asks for it. */
  readonly isAsked: boolean;
  /** Why it is not sent. */
  readonly withheld: 'example' | 'development' | undefined;
  /** Its line, or its whole file, can't be read as it was meant. Nothing is sent with a choice that has such a value. */
  readonly problem?: string | undefined;
  /** The rules of a draft have found it, for example through a Compose file, which may give it another name. */
  readonly isOfDraft?: boolean;
}

export interface EnvFileChoice {
  /** One of `ENV_FILES`. */
  readonly file: string;
  readonly values: readonly OfferedVariable[];
}

interface Receiver {
  readonly declared: NamedApp;
  readonly live: LiveApp;
  /** What the deploy has to ask for. */
  readonly secrets: readonly { readonly name: string; readonly wasRemoved?: boolean }[];
  readonly draft: { readonly dockerfile: string } | undefined;
}

type Warn = (text: string) => void;

/** There may be no cluster yet. It checks the values against its own rules when they are sent. */
const RULES: VariableRules = {
  configKeyProblem: (name) => checkConfigKey(name, APP_LIMITS.configKey),
  configValueProblem: (value, name = '') => lengthProblem(name, value, APP_LIMITS.configValue),
};

/** What the file says comes first. Only a new app that is built from the folder gets the names that the file does not have. */
function isFree({ declared: app, live }: Receiver, name: string): boolean {
  const provided = ['PORT', ...databasesOf(app).map(variableOf), ...(app.redis === true ? [REDIS_VARIABLE] : [])];
  return !live.isReleased && app.image === undefined && !Object.hasOwn(app.env ?? {}, name) && !provided.includes(name);
}

/** An app that runs has written its data with the key that it has. */
function awaitsGenerated({ declared: { env = {} }, live }: Receiver, name: string): boolean {
  const value = env[name];
  return !live.isReleased && typeof value === 'object' && value.generate !== undefined;
}

/** The variables of the example files, also of one with a mistake. */
async function readExamples(folders: FolderReader, top: string, places: readonly string[], warn: Warn) {
  const values: EnvVariable[] = [];
  for (const place of places)
    for (const file of (await folders.list(top, place || '.')).filter((name) => EXAMPLE_FILE.test(name))) {
      const text = (await folders.readText(top, place + file).catch((error: unknown) => warn(messageOf(error)))) ?? '';
      const filledIn = readConfigLines(RULES, text);
      values.push(...valuesIn(text));
      for (const [name, { value }] of 'lines' in filledIn ? filledIn.lines : []) values.push([name, value]);
    }
  return values;
}

/** A later one wins: those of the app's own folder come after those beside the file. */
async function readOfferedVariables(folders: FolderReader, top: string, receiver: Receiver, warn: Warn) {
  const { declared, live, secrets, draft } = receiver;
  const build = buildOf(declared);
  const places = [...new Set(['', build?.place ?? ''])];
  const examples = await readExamples(folders, top, places, warn);
  const dockerfile = draft?.dockerfile ?? (build && (await readDockerfile(folders, top, build))) ?? '';
  const { isStatic } = openImage(withStage(dockerfile, build?.stage));

  const values: OfferedVariable[] = [];
  const known = new Map<string, string>();
  for (const source of places.flatMap((place) => ENV_FILES.map((file) => place + file))) {
    const read = await readConfigFile(folders, RULES, top, source, known);
    const ofFile = { app: declared.name, source };
    if ('problem' in read)
      values.push({ ...ofFile, name: source, value: '', isAsked: false, withheld: undefined, problem: read.problem });
    for (const [name, { value, problem }] of 'lines' in read ? read.lines : []) {
      if (problem === undefined) known.set(name, value);
      const isAsked = secrets.some((each) => each.name === name && each.wasRemoved !== true);
      const example = examples.find((each) => each[0] === name && each[1] === value)?.[1];
      const isOwnKey =
        awaitsGenerated(receiver, name) &&
        value !== example &&
        !isOnlyExample(name, value, example) &&
        replacesGenerated(name, value);
      if (Object.hasOwn(live.config, name) || !(isAsked || isOwnKey || isFree(receiver, name))) continue;
      // The build reads these files by itself, and a variable of the app would outrank their later edits.
      const isOfBuild =
        isStatic && isPublicName(name) && asPlace(path.posix.dirname(source)) === build?.place && !isAsked;
      const withheld = isOnlyExample(name, value, example)
        ? 'example'
        : isDebugSwitch(name, value)
          ? 'development'
          : undefined;
      const isSent = withheld === undefined && !isOfBuild && value !== '' && !pointsToThisComputer(name, value);
      values.push({
        ...ofFile,
        name,
        value: isOfBuild ? '' : value,
        isAsked,
        withheld,
        problem: isSent ? problem : undefined,
      });
    }
  }
  return values;
}

const isUsable = ({ name, value, problem }: OfferedVariable): boolean =>
  problem !== undefined || (value !== '' && !pointsToThisComputer(name, value));

export async function offerEnvFiles(
  folders: FolderReader,
  top: string,
  receivers: readonly Receiver[],
  warn: Warn,
): Promise<EnvFileChoice[]> {
  const all: OfferedVariable[] = [];
  for (const receiver of receivers.filter(({ live, secrets }) => !live.isReleased || secrets.length > 0))
    all.push(...(await readOfferedVariables(folders, top, receiver, warn)));
  const choices = ENV_FILES.filter((file) => all.some(({ source }) => source.endsWith(file))).map((file) => {
    const read = all.filter(({ name, source }) => isReadWith(file, name, source));
    const winners = new Map(read.map((each) => [`${each.app} ${each.name}`, each]));
    return { file, values: [...winners.values()].filter(isUsable) };
  });
  return distinctChoices(choices, ({ values }) =>
    values.flatMap(({ name, source, withheld }) => (withheld === 'development' ? [] : [[name, source] as const])),
  );
}

/** Gives each variable of a draft the problem of the line that it comes from. */
export async function withProblems(
  folders: FolderReader,
  top: string,
  choices: readonly EnvFileChoice[],
): Promise<EnvFileChoice[]> {
  const sources = choices.flatMap(({ values }) =>
    values.flatMap(({ source, isOfDraft }) => (isOfDraft === true ? source : [])),
  );
  const known = new Map<string, string>();
  const refused: { source: string; name: string; line: ConfigLine }[] = [];
  // Compose lets the other files refer to .env.
  for (const source of sources.length === 0 ? [] : new Set(['.env', ...sources])) {
    const read = await readConfigFile(folders, RULES, top, source, known);
    for (const [name, line] of 'lines' in read ? read.lines : [])
      if (line.problem === undefined) known.set(name, line.value);
      else refused.push({ source, name, line });
  }
  const withProblem = (own: OfferedVariable): OfferedVariable => {
    const found = refused.find(
      ({ source, name, line }) =>
        source === own.source && (name === own.name || (line.value !== '' && own.value.includes(line.value))),
    );
    return own.isOfDraft === true ? { ...own, problem: found?.line.problem } : own;
  };
  return choices.map((choice) => ({ ...choice, values: choice.values.map(withProblem) }));
}
