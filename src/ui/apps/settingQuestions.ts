import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { describePublicPaths, type AppPath } from '../../core/model/apps/appPaths';
import {
  healthCheckProblem,
  internalNameProblem,
  memoryProblem,
  STICKY_CHANGES,
  stickyModeOf,
  type AppSettings,
  type SettingName,
  type StickyMode,
} from '../../core/model/apps/appSettings';
import { internalAddress } from '../../core/model/cluster/names';
import { choose, chooseOrAdd, showInfo, showInputBox } from '../dialogs';
import { askForPaths } from './askForPaths';

export interface SettingsOfApp {
  readonly app: string;
  readonly settings: AppSettings;
  /** All domains at which the app answers. */
  readonly hosts: readonly string[];
  readonly configNames: readonly string[];
  readonly listOtherApps: () => Promise<string[]>;
  readonly readPublicPaths: () => Promise<readonly AppPath[]>;
}

type Choice<T> = vscode.QuickPickItem & { readonly value: T };

async function chooseValue<T>(title: string, current: T, choices: readonly Choice<T>[]): Promise<T | undefined> {
  const items = choices.map((choice) => (choice.value === current ? { ...choice, description: 'current' } : choice));
  return (await choose(items, { title }))?.value;
}

const ON_OR_OFF = [
  { label: 'On', value: true },
  { label: 'Off', value: false },
];

/** Each asks for the new value of one setting. Undefined: the user cancelled. */
const SETTING_QUESTIONS: {
  readonly [Name in Exclude<SettingName, 'stickySessions'>]: (
    current: SettingsOfApp,
  ) => Promise<AppSettings[Name] | undefined>;
} = {
  async memoryMb({ app, settings }) {
    const megabytes = (text: string): number => Number(text.replace(/MB?\s*$/i, ''));
    const answer = await showInputBox({
      title: `Memory Limit for ${app}`,
      prompt:
        'Megabytes for each process. Leave it empty to share the memory of a node with the other apps. Changing it restarts the processes.',
      value: String(settings.memoryMb ?? ''),
      ignoreFocusOut: true,
      validateInput: (text) => (text.trim() === '' ? undefined : memoryProblem(megabytes(text))),
    });
    if (answer === undefined) return undefined;
    return answer.trim() === '' ? null : megabytes(answer);
  },

  async healthCheck({ app, settings: { healthCheck } }) {
    const title = `Health Check for ${app}`;
    const path = healthCheck.startsWith('/') ? healthCheck : '/';
    const chosen = await chooseValue(title, healthCheck, [
      { label: 'Request a path…', detail: 'A process that hangs is replaced within 30 seconds.', value: path },
      { label: 'From the image', detail: "Runs the image's HEALTHCHECK, if it has one.", value: 'image' },
      { label: 'Off', detail: 'A process only has to listen on its port.', value: 'off' },
    ]);
    if (chosen !== path) return chosen;
    const answer = await showInputBox({
      title,
      prompt: 'A path that answers with a status from 200 to 399, such as /up. Changing it restarts the web processes.',
      value: path,
      ignoreFocusOut: true,
      validateInput: (text) => healthCheckProblem(text.trim()),
    });
    return answer?.trim();
  },

  async buildValues({ app, settings: { buildValues }, configNames }) {
    const names = [...new Set([...configNames, ...buildValues])].sort();
    if (names.length === 0) {
      void showInfo(`${app} has no variables to choose from. Run Set App Configuration first.`);
      return undefined;
    }
    const chosen = await vscode.window.showQuickPick(
      names.map((label) => ({ label, picked: buildValues.includes(label) })),
      {
        title: `Build-Time Variables for ${app}`,
        placeHolder: 'An ARG stays in the image. A mounted secret does not.',
        canPickMany: true,
        ignoreFocusOut: true,
      },
    );
    return chosen?.map(({ label }) => label);
  },

  compression: ({ app, settings }) => chooseValue(`Compression for ${app}`, settings.compression, ON_OR_OFF),
  refuseStalePushes: ({ app, settings }) =>
    chooseValue(`Refuse Stale Pushes to ${app}`, settings.refuseStalePushes, ON_OR_OFF),

  async isPrivate({ app, settings, readPublicPaths }) {
    const paths = await readPublicPaths();
    const withoutAddress =
      paths.length === 0
        ? {
            label: 'Private',
            detail: `Only its own site and its allowed callers reach it, at ${internalAddress(app)}. Its domains stop answering.`,
          }
        : {
            label: 'Public through paths only',
            detail: `Its own domains don't answer, but every visitor reaches it through ${describePublicPaths(paths)}. To close it, remove that from the Paths of the other app.`,
          };
    return await chooseValue(`Who may reach ${app}?`, settings.isPrivate, [
      { label: 'Public', detail: 'Visitors reach it at its address and its domains.', value: false },
      { ...withoutAddress, value: true },
    ]);
  },

  async commands({ app, settings: { commands } }) {
    const title = `Commands of ${app}`;
    const items = [...commands.map((label) => ({ label })), { label: '$(add) Add a command…', typed: 'new command' }];
    const chosen = commands.length === 0 ? '' : await chooseOrAdd<{ label: string }>(items, { title });
    if (chosen === undefined) return undefined;
    const old = typeof chosen === 'string' ? chosen : chosen.label;
    const prompt = 'Enter TYPE: COMMAND, such as worker: node jobs.js. Leave it empty to remove the command.';
    const line = (await showInputBox({ title, prompt, value: old, ignoreFocusOut: true }))?.trim();
    return line === undefined ? undefined : [...commands.filter((each) => each !== old), line].filter(Boolean);
  },

  async internalName({ app, settings }) {
    const answer = await showInputBox({
      title: `Internal Name of ${app}`,
      prompt: `With the name api, the other apps reach ${app} at http://api. Leave it empty for none.`,
      value: settings.internalName ?? '',
      ignoreFocusOut: true,
      validateInput: (text) => (text.trim() === '' ? undefined : internalNameProblem(text.trim())),
    });
    return answer?.trim() === '' ? null : answer?.trim();
  },

  paths: async ({ app, settings, listOtherApps }) => askForPaths(app, settings.paths, await listOtherApps()),

  primaryDomain: ({ app, settings, hosts }) =>
    chooseValue(`To which domain should the other domains of ${app} redirect?`, settings.primaryDomain, [
      ...hosts.map((host) => ({ label: host, value: host })),
      { label: 'No redirect', value: null },
    ]),
};

async function askForStickyMode({ app, settings }: SettingsOfApp): Promise<Partial<AppSettings> | undefined> {
  const current = stickyModeOf(settings);
  const mode = await chooseValue<StickyMode>(`Sticky Sessions for ${app}`, current, [
    { label: 'On', detail: 'Every visitor stays with one process, as Socket.IO requires.', value: 'on' },
    { label: 'Automatic', detail: 'A visitor stays with the process that has set a cookie.', value: 'automatic' },
    { label: 'Off', detail: 'All requests rotate between the processes.', value: 'off' },
  ]);
  return mode === undefined || mode === current ? undefined : STICKY_CHANGES[mode];
}

/** Undefined: the user cancelled, or left the setting as it is. */
export async function askForChange(
  name: SettingName,
  current: SettingsOfApp,
): Promise<Partial<AppSettings> | undefined> {
  if (name === 'stickySessions') return await askForStickyMode(current);
  const value = await SETTING_QUESTIONS[name](current);
  return value === undefined || isDeepStrictEqual(value, current.settings[name]) ? undefined : { [name]: value };
}
