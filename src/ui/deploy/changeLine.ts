/** The questions with which the user changes one line of a plan. */
import type * as vscode from 'vscode';
import { splitPrefixes, valueId, type Edit, type Line } from '../../core/deploy/guess/plan/plan';
import { pathsProblem } from '../../core/model/appPaths';
import { processCountProblem, type AppRules } from '../../core/model/appRules';
import { healthCheckProblem } from '../../core/model/appSettings';
import { isPublicName } from '../../core/model/buildValues';
import { folderPathProblem } from '../../core/model/folders';
import { choose, showInputBox } from '../dialogs';

type Change = readonly [id: string, edit: Edit];
type Choice = vscode.QuickPickItem & { readonly ask: () => Promise<Change | undefined> };

async function askForText(
  title: string,
  value: string,
  findProblem: (text: string) => string | undefined,
): Promise<string | undefined> {
  const validateInput = (text: string): string | undefined => findProblem(text.trim());
  return (await showInputBox({ title, value, ignoreFocusOut: true, validateInput }))?.trim();
}

function describeEmptyAnswer(line: Line): string {
  if (line.kind === 'missing' && isPublicName(line.name)) return 'keep what the files or the code have';
  if (line.kind === 'missing' && line.canGenerate)
    return "generate a new key. A new key can't decrypt the data that the old one has encrypted";
  if (line.kind === 'missing' && line.hasDefault === true) return 'use the default in the code, which is no secret';
  return 'deploy without it';
}

export const askForValue = (rules: AppRules, line: Line, name: string): Thenable<string | undefined> =>
  showInputBox({
    title: `${name} for ${line.app}`,
    prompt: `${line.source === '' ? '' : `The name is from ${line.source}. `}Enter the value, or leave it empty to ${describeEmptyAnswer(line)}.`,
    password: !isPublicName(name),
    ignoreFocusOut: true,
    validateInput: (text) => (text === '' ? undefined : rules.configValueProblem(text, name)),
  });

/** An empty answer leaves the value out. The build would take a public one from its file, so that is set to be empty. */
export const changeValue = ({ id, kind }: Line, name: string, text: string): Change => [
  valueId(id, name),
  text === '' && kind !== 'publicValues' ? { isChosen: false } : { text },
];

function prefixesProblem(text: string, app: string): string | undefined {
  const paths = splitPrefixes(text).map((prefix) => ({ prefix, app }));
  return paths.length === 0 ? 'Enter paths with spaces between them, such as /api /uploads.' : pathsProblem(paths);
}

function choicesFor(line: Line, rules: AppRules, old: Edit): Choice[] {
  const set = (label: string, edit: Edit): Choice => ({
    label,
    ask: () => Promise.resolve([line.id, { ...old, ...edit }]),
  });
  const type = (
    what: string,
    value: string,
    findProblem: (text: string) => string | undefined,
    key = 'text',
  ): Choice => ({
    label: `$(edit) Change the ${what}…`,
    async ask() {
      const text = await askForText(`The ${what} for ${line.app}`, value, findProblem);
      return text === undefined
        ? undefined
        : [line.id, { ...old, isChosen: true, [key]: key === 'text' ? text : Number(text) }];
    },
  });
  const value = (name: string): Choice => ({
    label: `$(edit) ${name}…`,
    async ask() {
      const text = await askForValue(rules, line, name);
      return text === undefined ? undefined : changeValue(line, name, text);
    },
  });
  const command =
    'command' in line && line.command !== undefined ? [type('command', line.command, rules.commandProblem)] : [];
  const toggle = set(line.isChosen ? '$(circle-slash) Leave Out' : '$(check) Add', { isChosen: !line.isChosen });
  // The commands for these also ask what becomes of their data.
  const removable = line.isDone && line.isChosen ? [] : [toggle];
  const oneProcess = {
    ...set('$(server-process) Run One Process', { number: 1 }),
    detail:
      'Scheduled tasks run once, and broadcasts reach all visitors. If its node fails, the app is down for a while.',
  };
  switch (line.kind) {
    case 'app':
      return [
        toggle,
        set(line.isPrivate ? '$(globe) Make Public' : '$(lock) Make Private', { isPrivate: !line.isPrivate }),
      ];
    case 'process':
      return [
        ...(line.type === 'web' && line.count > 1 ? [oneProcess] : []),
        type('number of processes', String(line.count), processCountProblem, 'number'),
        ...command,
        ...(command.length > 0 ? [toggle] : []),
      ];
    case 'release':
      return command.length > 0 ? [toggle, ...command] : [];
    case 'dockerfile':
      return [
        set('$(edit) Write and Edit', { isChosen: false }),
        ...line.drafts.slice(1).map(({ kind }) => set(`$(arrow-swap) Take the one for ${kind}`, { text: kind })),
      ];
    case 'paths':
      return [toggle, type('paths', line.prefixes.join(' '), (text) => prefixesProblem(text, line.target))];
    case 'health':
      return [toggle, type('path', line.path, healthCheckProblem)];
    case 'folder':
      return [
        ...(line.path === '' ? [] : removable),
        ...(line.isDone ? [] : [type('path', line.path, folderPathProblem)]),
      ];
    case 'values':
    case 'envFile':
      return [toggle, ...[...line.values.keys()].map(value)];
    case 'publicValues':
      return [...line.values.keys()].map(value);
    case 'missing':
      return [value(line.name), toggle];
    case 'tables':
    case 'whichTables':
    case 'sticky':
      return [toggle];
    case 'database':
    case 'redis':
      return removable;
  }
}

/** Undefined: the line stays as it is. */
export async function changeLine(line: Line, rules: AppRules, old: Edit = {}): Promise<Change | undefined> {
  const choices = choicesFor(line, rules, old);
  const placeHolder =
    choices.length === 0
      ? `Change this in ${line.isDone ? 'the Clusters view' : line.source}`
      : 'Press Escape to go back';
  const back: Choice = { label: '$(arrow-left) Back', ask: () => Promise.resolve(undefined) };
  return await (await choose([...choices, back], { title: line.text, placeHolder }))?.ask();
}
