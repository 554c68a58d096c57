/** The setting Allowed callers, and the buttons of the warnings that change it. */
import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { refuse } from '../../core/model/apps/appRules';
import { callerCountProblem } from '../../core/model/apps/appSettings';
import type { AppCallers } from '../../core/model/apps/sites';
import { internalAddress } from '../../core/model/cluster/names';
import { joinNames } from '../../core/model/format';
import type { Arguments } from '../arguments';
import type { FoundApp } from './findApp';
import { showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';

const readCallers = async ({ core, cluster, app }: FoundApp): Promise<AppCallers | undefined> =>
  (await withProgress(`Reading ${app}`, ({ signal }) => core.apps.readDetails(cluster.id, app, signal))).callers;

/** Resolves with the warnings. */
async function send({ core, cluster, app }: FoundApp, change: { callers: string[] | null; adds?: true }) {
  const { warnings } = await withProgress(`Changing the allowed callers of ${app}`, (context) =>
    core.ask(cluster.id, 'appSettings', 'setCallers', { app, ...change }, context),
  );
  core.apps.reread(cluster.id);
  return warnings;
}

export const describeGaps = (callers: AppCallers | undefined): string[] =>
  callers?.gaps === undefined ? [] : [`Isolation is incomplete. ${callers.gaps}`];

function report(text: string, warnings: readonly string[]): void {
  if (warnings.length === 0) void showInfo(text);
  else void showWarning([text, ...new Set(warnings)].join(' '));
}

/** For API callers. Null: the app is from before sites were isolated, and has no list. */
export const reportCallers = (callers: AppCallers | undefined) =>
  callers && { allowedCallers: callers.acceptsOlderApps ? null : callers.allowed };

/** Undefined if the API caller does not name the setting. */
export function readCallersArgument({ core, cluster }: FoundApp, args: Arguments): string[] | null | undefined {
  if (!args.has('allowedCallers')) return undefined;
  if (args.value('allowedCallers') === null) return null;
  const names = [...new Set(args.strings('allowedCallers'))];
  refuse(callerCountProblem(names));
  for (const name of names) refuse(core.apps.rulesOf(cluster.id).appNameProblem(name));
  return names;
}

/** Resolves with the warnings. */
export const replaceCallers = (found: FoundApp, callers: string[] | null): Promise<string[]> =>
  send(found, { callers });

export async function askForCallers(
  found: FoundApp,
  current: AppCallers | undefined,
  apps: readonly { readonly id: string; readonly copyOf?: string }[],
): Promise<void> {
  const { app } = found;
  const { allowed = [], site = [], acceptsOlderApps = true } = current ?? {};
  const others = apps.filter(({ id }) => id !== app && (!site.includes(id) || allowed.includes(id)));
  if (others.length === 0) {
    void showInfo(`The cluster has no app of another site that could call ${app}.`);
    return;
  }
  const chosen = await vscode.window.showQuickPick(
    others
      .toSorted((a, b) => (a.id < b.id ? -1 : 1))
      .map(({ id, copyOf }) => ({
        label: id,
        description: copyOf === undefined ? '' : `staging copy of ${copyOf}`,
        picked: allowed.includes(id),
      })),
    {
      title: `Which apps of other sites may call ${internalAddress(app)}?`,
      placeHolder: `They reach every path, without a password. ${acceptsOlderApps ? 'All others are refused from now on.' : 'All others are refused.'}`,
      canPickMany: true,
      ignoreFocusOut: true,
    },
  );
  const callers = chosen?.map(({ label }) => label).sort();
  if (callers === undefined || (!acceptsOlderApps && isDeepStrictEqual(callers, allowed))) return;
  const warnings = await replaceCallers(found, callers);
  report(`Changed the allowed callers of ${app}.`, [...warnings, ...describeGaps(current)]);
}

export async function allowCall(caller: FoundApp, target: string): Promise<void> {
  const warnings = await send({ ...caller, app: target }, { callers: [caller.app], adds: true });
  report(`${caller.app} can now call ${internalAddress(target)}.`, warnings);
}

/** Each app of the site gets a list, and keeps the callers that it has. */
export async function isolateSite(found: FoundApp): Promise<void> {
  const current = await readCallers(found);
  const site = current?.site ?? [found.app];
  const warnings = [];
  for (const app of site) warnings.push(...(await send({ ...found, app }, { callers: [], adds: true })));
  report(`Isolated ${joinNames(site)} from the other sites.`, [...warnings, ...describeGaps(current)]);
}

/** The words for the setting, in the tree and in App Settings. An older agent tells nothing, and isolates nothing. */
export function describeCallers(callers: AppCallers | undefined) {
  const { allowed = [], acceptsOlderApps = false } = callers ?? {};
  const value = acceptsOlderApps ? 'all older apps' : ['its own site', ...allowed].join(', ');
  const detail = acceptsOlderApps
    ? 'It accepts all apps from before sites were isolated, until you give it a list.'
    : 'Only its own site, apps with a path to it and the apps of this list can call it at its internal names.';
  const gaps = describeGaps(callers);
  return {
    name: 'allowedCallers',
    label: 'Allowed callers',
    description: callers === undefined ? 'all apps' : value + (gaps.length > 0 ? ' (isolation is incomplete)' : ''),
    detail:
      callers === undefined ? 'The agents are too old to isolate sites. Run Repair Cluster.' : (gaps[0] ?? detail),
    isDefault: allowed.length === 0,
  } as const;
}
