/** The values of the .env files that a deploy with the file offers to send. */
import { isPublicName } from '../../model/buildValues';
import { variableOf } from '../../model/databaseNames';
import { messageOf } from '../../model/errors';
import { REDIS_VARIABLE } from '../../model/redis';
import type { FolderReader } from '../../ports/programs';
import { openImage } from '../dockerfile/inImage';
import { withStage } from '../dockerfile/stages';
import { isDebugSwitch, distinctChoices, isOnlyExample, isReadWith, pointsToThisComputer } from '../env/ownRules';
import { EXAMPLE_FILE, readValues } from '../env/readValues';
import { readDockerfile } from '../source/origin';
import { ENV_FILES } from '../source/publicValues';
import { buildOf, type NamedApp } from './appFile';
import { databasesOf, type LiveApp } from './fields';

export interface OwnValue {
  readonly app: string;
  readonly name: string;
  readonly value: string;
  /** The path of its file. */
  readonly source: string;
  /** The deis.jsonc asks for it. */
  readonly isAsked: boolean;
  /** Why it is not sent. */
  readonly withheld: 'example' | 'development' | undefined;
}

export interface OwnChoice {
  /** One of `ENV_FILES`. */
  readonly file: string;
  readonly values: readonly OwnValue[];
}

interface Receiver {
  readonly declared: NamedApp;
  readonly live: LiveApp;
  /** What the deploy has to ask for. */
  readonly secrets: readonly { readonly name: string; readonly wasRemoved?: boolean }[];
  readonly draft: { readonly dockerfile: string } | undefined;
}

/** What the file says comes first. Only a new app that is built from the folder gets the names that the file does not have. */
function isFree({ declared: app, live }: Receiver, name: string): boolean {
  const provided = ['PORT', ...databasesOf(app).map(variableOf), ...(app.redis === true ? [REDIS_VARIABLE] : [])];
  return !live.isReleased && app.image === undefined && !Object.hasOwn(app.env ?? {}, name) && !provided.includes(name);
}

/** A later one wins: those of the app's own folder come after those beside the file. */
async function readOwnValues(folders: FolderReader, top: string, receiver: Receiver, warn: (text: string) => void) {
  const { declared, live, secrets, draft } = receiver;
  async function read(file: string): Promise<Map<string, string>> {
    try {
      return readValues(file, (await folders.readText(top, file)) ?? '');
    } catch (error) {
      warn(`${messageOf(error)} So the values of ${file} are not used.`);
      return new Map();
    }
  }
  const build = buildOf(declared);
  const places = [...new Set(['', build?.place ?? ''])];
  const examples: Map<string, string>[] = [];
  for (const place of places)
    for (const name of await folders.list(top, place || '.'))
      if (EXAMPLE_FILE.test(name)) examples.push(await read(place + name));
  const dockerfile = draft?.dockerfile ?? (build && (await readDockerfile(folders, top, build))) ?? '';
  const { isStatic } = openImage(withStage(dockerfile, build?.stage));

  const values: OwnValue[] = [];
  for (const place of places)
    for (const source of ENV_FILES.map((file) => place + file))
      for (const [name, value] of await read(source)) {
        const isAsked = secrets.some((each) => each.name === name && each.wasRemoved !== true);
        if (Object.hasOwn(live.config, name) || !(isAsked || isFree(receiver, name))) continue;
        // The build reads these files by itself, and a value of the app would outrank their later edits.
        const isOfBuild = isStatic && isPublicName(name) && place === build?.place && !isAsked;
        const isExample = [new Map<string, string>(), ...examples].some((each) =>
          isOnlyExample(name, value, each.get(name)),
        );
        const withheld = isExample ? 'example' : isDebugSwitch(name, value) ? 'development' : undefined;
        values.push({ app: declared.name, name, value: isOfBuild ? '' : value, source, isAsked, withheld });
      }
  return values;
}

const isUsable = ({ name, value }: OwnValue): boolean => value !== '' && !pointsToThisComputer(name, value);

export async function offerOwnValues(
  folders: FolderReader,
  top: string,
  receivers: readonly Receiver[],
  warn: (text: string) => void,
): Promise<OwnChoice[]> {
  const all: OwnValue[] = [];
  for (const receiver of receivers.filter(({ live, secrets }) => !live.isReleased || secrets.length > 0))
    all.push(...(await readOwnValues(folders, top, receiver, warn)));
  const choices = ENV_FILES.filter((file) => all.some(({ source }) => source.endsWith(file))).map((file) => {
    const read = all.filter(({ name, source }) => isReadWith(file, name, source));
    const winners = new Map(read.map((each) => [`${each.app} ${each.name}`, each]));
    return { file, values: [...winners.values()].filter(isUsable) };
  });
  return distinctChoices(choices, ({ values }) =>
    values.flatMap(({ name, source, withheld }) => (withheld === 'development' ? [] : [[name, source] as const])),
  );
}
