/** A password, paused work and maintenance, as App Settings offers them to users and API callers. */
import * as vscode from 'vscode';
import { MODE_LIMITS } from '../../core/defaults/modes';
import { setModes } from '../../core/apps/setModes';
import {
  modesForApiCallers,
  openPathsProblem,
  PAGE_TOO_LARGE,
  type AppModes,
  type ChangedModes,
  type ModeChanges,
  type ModeName,
} from '../../core/model/apps/modes';
import { findSiteHost } from '../../core/model/cluster/names';
import { invalidInput } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import { isOnComputer } from '../../core/model/machines/providers';
import { decodeText } from '../../core/parse/text';
import type { Arguments } from '../arguments';
import type { FoundApp } from '../calls/findApp';
import { withConsent } from '../calls/consent';
import type { Services } from '../calls/services';
import { showPassword } from '../calls/showPassword';
import { choose, showInfo, showInputBox, showWarning } from '../dialogs';
import { reportError } from '../reportError';
import type { Call } from '../target';
import { findBrowserAddress } from './browserAddress';

/** `modes` is only in results. It is ignored, so that an API caller which copies the settings of production leaves staging protected. */
export const MODE_ARGUMENTS = ['password', 'openPaths', 'jobs', 'maintenance', 'maintenancePage', 'modes'];

function readPassword(args: Arguments): ModeChanges['password'] {
  if (args.value('password') === 'new') return 'new';
  // The usual error would repeat the value.
  if (typeof args.value('password') === 'string')
    throw invalidInput('"password" must be true, false or "new", because the cluster generates it.');
  return args.boolean('password', false) ? 'on' : 'off';
}

/** A null restores the default. */
export const readModeChanges = (args: Arguments): ModeChanges => ({
  ...(args.has('password') && { password: readPassword(args) }),
  ...(args.has('openPaths') && { openPaths: args.value('openPaths') === null ? [] : args.strings('openPaths') }),
  ...(args.has('jobs') && { areJobsOff: !args.boolean('jobs', true) }),
  ...(args.has('maintenance') && { isClosed: args.boolean('maintenance', false) }),
  ...(args.has('maintenancePage') && { page: args.string('maintenancePage') }),
});

/** For the result of an API caller. It is empty while no mode is on. */
export const reportModes = (modes: AppModes | undefined, { password, links }: ChangedModes) =>
  modes && {
    modes: {
      ...modesForApiCallers(modes),
      ...(password !== undefined && { newPassword: password }),
      ...(links.length > 0 && { ownerLinks: links.map(({ url }) => url) }),
    },
  };

export async function changeModes(call: Call, found: FoundApp, changes: ModeChanges): Promise<ChangedModes> {
  const { core, cluster, app } = found;
  let changed: ChangedModes = { apps: [], links: [], warnings: [] };
  if (Object.keys(changes).length === 0) return changed;
  const erased = await withConsent(
    call,
    found,
    `Changing the settings of ${app} on ${cluster.name}`,
    async (context) => {
      changed = await setModes(core, cluster.id, app, changes, context);
    },
  );
  return erased === undefined ? changed : { ...changed, warnings: [erased.warning, ...changed.warnings] };
}

const splitPaths = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean);

async function askAboutPassword(app: string, { password }: AppModes): Promise<ModeChanges | undefined> {
  const title = `Password for ${app}`;
  const generate = { detail: 'It covers every app of the site, and is shown once.', wish: 'new' } as const;
  const items = [
    { ...generate, label: password === undefined ? 'Generate a password' : 'Generate a new password' },
    ...(password === undefined
      ? []
      : ([
          { label: 'Open paths…', detail: 'They need no password, as webhooks require.', wish: 'paths' },
          { label: 'Remove the password', detail: 'Every visitor reaches the site.', wish: 'off' },
        ] as const)),
  ];
  const { wish } = (await choose(items, { title })) ?? {};
  if (wish !== 'paths') return wish && { password: wish };
  const answer = await showInputBox({
    title,
    prompt: 'The paths that need no password, such as /webhooks, with spaces between them. Leave it empty for none.',
    value: password?.open.join(' ') ?? '',
    ignoreFocusOut: true,
    validateInput: (text) => openPathsProblem(splitPaths(text)),
  });
  return answer === undefined ? undefined : { openPaths: splitPaths(answer) };
}

async function askAboutJobs(app: string, { areJobsOff = false }: AppModes): Promise<ModeChanges | undefined> {
  const items = [
    { label: 'On', detail: 'The schedules apply, and the workers run as they are scaled.', isOff: false },
    { label: 'Off', detail: 'No scheduled job starts, and only the web processes run.', isOff: true },
  ].map((item) => (item.isOff === areJobsOff ? { ...item, description: 'current' } : item));
  const chosen = await choose(items, { title: `Jobs and Workers of ${app}` });
  return chosen && { areJobsOff: chosen.isOff };
}

async function askForPage(title: string): Promise<string | undefined> {
  const [file] = (await vscode.window.showOpenDialog({ title, filters: { HTML: ['html', 'htm'] } })) ?? [];
  if (file === undefined) return undefined;
  // In UTF-16, a page has twice its size.
  if ((await vscode.workspace.fs.stat(file)).size > 2 * MODE_LIMITS.pageBytes + 2) throw invalidInput(PAGE_TOO_LARGE);
  return decodeText(await vscode.workspace.fs.readFile(file));
}

async function askAboutMaintenance(app: string, { maintenance }: AppModes): Promise<ModeChanges | undefined> {
  const title = `Maintenance of ${app}`;
  const items =
    maintenance === undefined
      ? [
          { label: 'Close the site', detail: 'Visitors get a short notice. Jobs and workers pause.', wish: 'close' },
          { label: 'Close the site with my own page…', detail: 'Visitors get an HTML file of yours.', wish: 'page' },
        ]
      : [
          { label: 'Open the site again', detail: 'Everything is as it was before.', wish: 'open' },
          { label: "Show the owner's link", detail: 'It lets you into the closed site.', wish: 'close' },
          { label: 'Change the page…', detail: 'Visitors get an HTML file of yours.', wish: 'page' },
        ];
  const { wish } = (await choose(items, { title })) ?? {};
  if (wish !== 'page') return wish === undefined ? undefined : { isClosed: wish === 'close' };
  const page = await askForPage(title);
  return page === undefined ? undefined : { isClosed: true, page };
}

/** The link at the name that Open App in Browser uses, because an added domain may lead to a stranger, who would get the key. */
function chooseLink(cluster: FoundApp['cluster'], app: string, all: ChangedModes['links']): string | undefined {
  const urls = all.flatMap((link) => (link.app === app ? link.url : []));
  const hosts = urls.map((url) => new URL(url).hostname);
  const host = (isOnComputer(cluster) ? findSiteHost(app, hosts) : undefined) ?? `${app}.${cluster.domain ?? ''}`;
  // An app with a primary domain has only that link, because its other names redirect there.
  return urls[hosts.indexOf(host)] ?? urls[0];
}

async function offerLinks({ context }: Services, { cluster }: FoundApp, changed: ChangedModes): Promise<void> {
  const { apps } = changed;
  const links = apps.flatMap((app) => chooseLink(cluster, app, changed.links) ?? []);
  const buttons = links.length === 0 ? [] : ['Open as Owner', 'Copy Link'];
  const chosen = await showInfo(
    `Closed ${joinNames(apps)} for maintenance, and paused the jobs and workers.`,
    ...buttons,
  );
  const all = new Set([...links, ...changed.links.map(({ url }) => url)]);
  if (chosen === 'Copy Link') await vscode.env.clipboard.writeText([...all].join('\n'));
  if (chosen !== 'Open as Owner') return;
  // Each app may have a domain of its own, and so needs its own cookie. The chosen app comes last, so that it ends up in front.
  for (const link of links.toReversed())
    await vscode.env.openExternal(vscode.Uri.parse(await findBrowserAddress(link, context)));
}

const QUESTIONS = { password: askAboutPassword, jobs: askAboutJobs, maintenance: askAboutMaintenance };

function describeChange(app: string, site: string, { password, areJobsOff, isClosed }: ModeChanges): string {
  if (areJobsOff !== undefined) return `Turned the jobs and workers of ${app} ${areJobsOff ? 'off' : 'on'}.`;
  if (isClosed === false) return `Ended the maintenance of ${site}.`;
  return password === 'off' ? `Removed the password of ${site}.` : `Changed the open paths of ${site}.`;
}

export async function askAndChangeMode(
  services: Services,
  call: Call,
  found: FoundApp,
  name: ModeName,
  modes: AppModes = {},
) {
  const changes = await QUESTIONS[name](found.app, modes);
  if (changes === undefined) return;
  const changed = await changeModes(call, found, changes);
  const site = joinNames(changed.apps);
  // Without a button, VS Code shows only the first words.
  if (changed.warnings.length > 0) void showWarning(changed.warnings.join(' '), 'OK');
  if (changed.password !== undefined) void showPassword(site, changed.password);
  else if (changes.isClosed === true)
    offerLinks(services, found, changed).catch((error: unknown) => reportError(error, services.log));
  else void showInfo(describeChange(found.app, site, changes));
}
