/** Until version 0.9.0, a build got the .env files that git ignores. An app that still runs such an image must not lose their variables silently. */
import path from 'node:path';
import { isPublicName } from '../../model/apps/buildVariables';
import { invalidInput } from '../../model/errors';
import { joinNames } from '../../model/format';
import type { Deploy, EnvFileOffer } from '../../ports/apps';
import { openImage } from '../dockerfile/inImage';
import { ENV_FILES } from '../source/publicVariables';
import { readConfigFile, type ConfigLine, type VariableRules } from './configLines';
import { isDebugSwitch, pointsToThisComputer } from './ownRules';

export interface BuildWithoutFiles {
  readonly folder: string;
  /** Its text. */
  readonly dockerfile: string;
  /** The files that it no longer gets. */
  readonly envFiles: readonly string[];
}

const FOR_DEVELOPMENT = /(?:^|[./])(?:dev|development|test|testing|envrc)(?:\.local|\.env)?$|\.envs\/\.local\//;

/** A file overrides those with a lower rank. One with another name, such as `mail.env`, overrides only `.env`. */
function rankOf(file: string): number {
  const index = ENV_FILES.indexOf(path.posix.basename(file));
  return index < 0 ? 0.5 : index;
}

/** The running app may rely on the other entries of a list such as `localhost,shop.example`. */
const isOnlyLocal = (name: string, value: string): boolean =>
  value.split(/[\s,]+/).every((entry) => pointsToThisComputer(name, entry));

/** What the app would lose. `running` are the names that its processes get from the cluster. */
async function readOffer(
  { folders, changes }: Deploy,
  rules: VariableRules,
  build: BuildWithoutFiles,
  running: readonly string[],
) {
  const image = openImage(build.dockerfile);
  const files = build.envFiles
    .filter((file) => image.isBuiltFrom(file) && !FOR_DEVELOPMENT.test(file))
    .sort((a, b) => rankOf(a) - rankOf(b) || a.length - b.length);
  const given = new Set(['PORT', ...running, ...Object.keys(changes?.values ?? {})]);
  const isLost = (name: string, { value }: ConfigLine): boolean =>
    value !== '' && !given.has(name) && !image.sets(name) && !(image.isStatic && isPublicName(name));
  const known = new Map<string, string>();
  const values: Record<string, string> = {};
  const unfit = new Set<string>();
  const problems: string[] = [];
  const choices: EnvFileOffer['choices'][number][] = [];
  for (const file of files) {
    const read = await readConfigFile(folders, rules, build.folder, file, known);
    if ('problem' in read) problems.push(`${file} can't be read. ${read.problem}`);
    let replaces = false;
    for (const [name, line] of 'lines' in read ? read.lines : []) {
      if (line.problem === undefined) known.set(name, line.value);
      if (!isLost(name, line)) continue;
      if (isDebugSwitch(name, line.value) || isOnlyLocal(name, line.value)) unfit.add(name);
      else if (line.problem !== undefined) problems.push(`${file} can't be stored. ${line.problem}`);
      else {
        replaces ||= (values[name] ?? line.value) !== line.value;
        values[name] = line.value;
      }
    }
    // Only the user knows which file the app loads, so she chooses where two of them disagree.
    if (!replaces) choices.pop();
    choices.push({ file, values: { ...values } });
  }
  const names = Object.keys(values);
  return { files, names, unfit: [...unfit].filter((name) => !names.includes(name)), problem: problems[0], choices };
}

/** Resolves with the variables to store with the release. @throws ClusterError invalidInput if they are still undecided */
export async function keepVariablesOfImage(
  deploy: Deploy,
  rules: VariableRules,
  build: BuildWithoutFiles,
  running: readonly string[],
  warn: (text: string) => void,
): Promise<Readonly<Record<string, string>>> {
  const { app, context } = deploy;
  const { files, names, unfit, problem, choices } = await readOffer(deploy, rules, build, running);
  const cause = `The image that ${app} runs was built with ${joinNames(files)}, which git does not track. Builds no longer get such a file.`;
  if (unfit.length > 0)
    warn(
      `${cause} So ${app} no longer gets these variables, which are meant for development: ${joinNames(unfit, 50)}.`,
    );
  if (names.length === 0 && problem === undefined) return {};
  const loss = problem ?? `So ${app} would lose these variables: ${joinNames(names, 50)}.`;
  if (context.askAboutEnvFiles === undefined)
    throw invalidInput(
      `${app} was not deployed. ${cause} ${loss} Set the variables with Set App Configuration, pass "dropEnvFile": true to go on without them, or run Deploy This Folder in VS Code.`,
    );
  return await context.askAboutEnvFiles({ text: `${cause} ${loss}`, choices: problem === undefined ? choices : [] });
}
