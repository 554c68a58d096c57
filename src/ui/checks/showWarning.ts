/** Shows a warning of the checks, with what the user can do about it. */
import * as vscode from 'vscode';
import type { Deployed } from '../../core/deploy/deployOperations';
import { isAboutData, labelOfWarning, OPEN_SITE, REFUSED_CALL, type AppWarning } from '../../core/model/apps/checks';
import { isOnComputer } from '../../core/model/machines/providers';
import type { FoundApp } from '../calls/findApp';
import type { Services } from '../calls/services';
import { ASK_AGENT, askAgent } from '../calls/stuck';
import { choose, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { reportError } from '../reportError';
import { appTarget } from '../target';
import { allowCall, isolateSite } from '../calls/allowedCallers';
import { copyData } from '../calls/keepData';

const COPY = 'Copy to This Computer…';
const DISMISS = 'Dismiss…';
const REVIEW = 'Review…';
const KEEP_REFUSING = 'Keep Refusing';
const ISOLATE = 'Isolate Site';
const BRING_BACK = 'Bring Back';
/** VS Code would cut the titles of more buttons. The dialog of the warning's row has them all. */
const MAX_IN_NOTIFICATION = 3;

function remedyOf({ cluster, app }: FoundApp, { kind, folder, at }: AppWarning) {
  if (at !== undefined) return { title: 'Show Log at That Moment', command: 'deis.app.searchLogs' };
  if (kind === 'needsHttps')
    return { title: isOnComputer(cluster) ? 'Show HTTPS Address' : 'Enable HTTPS…', command: 'deis.https.enable' };
  if (kind === 'needsCertificate') return { title: 'Show Certificates', command: 'deis.https.showCertificates' };
  const hasDatabase = cluster.database?.databases.some((each) => each.app === app && each.state === 'attached');
  if (['sqlite', 'json'].includes(kind) && hasDatabase !== true)
    return { title: 'Add Database…', command: 'deis.database.add' };
  if (folder !== undefined) return { title: 'Add Shared Folder…', command: 'deis.folder.add' };
  const mayBeVariable = ['debug', 'localhost', 'unusedDatabase'].includes(kind);
  return mayBeVariable ? { title: 'Set App Configuration…', command: 'deis.app.setConfig' } : undefined;
}

async function setDismissed(
  { core, cluster, app }: FoundApp,
  what: { kind: string; subject?: string },
  isDismissed: boolean,
) {
  await withProgress(`Changing the warnings of ${app}`, (context) =>
    core.ask(cluster.id, 'checks', 'dismissWarning', { app, ...what, isDismissed }, context),
  );
  core.apps.reread(cluster.id);
}

async function dismiss(found: FoundApp, warning: AppWarning): Promise<void> {
  const { kind, subject } = warning;
  const placeHolder =
    isAboutData(warning) || kind === 'unchecked'
      ? 'A release, or a move to another node, then erases these files unasked'
      : '';
  const chosen = await choose(
    [
      { label: 'Only This Warning', description: subject, what: { kind, subject } },
      { label: 'All of This Kind', description: labelOfWarning(warning), what: { kind } },
    ],
    { title: `Which warnings of ${found.app} do you want to dismiss on all computers?`, placeHolder },
  );
  if (chosen !== undefined) await setDismissed(found, chosen.what, true);
}

/** A click on its row opens a dialog. For a request it opens the log, and a notification, which does not cover that. */
export async function openWarning(found: FoundApp, warning: AppWarning): Promise<void> {
  if (warning.at === undefined || warning.isDismissed === true) {
    await showAppWarning(found, warning, 'dialog');
    return;
  }
  await vscode.commands.executeCommand('deis.app.searchLogs', appTarget(found.cluster, { name: found.app, warning }));
  // Without the time, it has no button for the log.
  await showAppWarning(found, { ...warning, at: undefined }, 'notification');
}

/** Only the dialog has the button that allows the call, because a notification may cut off what that opens. */
async function offerToAllow(found: FoundApp, warning: AppWarning, as: 'dialog' | 'notification'): Promise<void> {
  const { kind, subject, text, offer = '', isDismissed = false } = warning;
  if (as === 'notification' && (await showWarning(text, REVIEW)) !== REVIEW) return;
  const first = isDismissed ? BRING_BACK : KEEP_REFUSING;
  const allow = `Allow Calls to ${subject}`;
  const options = { modal: true, detail: `${text}\n\n${offer}` };
  const chosen = await showWarning(`${found.app}: ${labelOfWarning(warning)}`, options, first, allow);
  if (chosen === allow) await allowCall(found, subject);
  else if (chosen === first) await setDismissed(found, { kind, subject }, !isDismissed);
}

async function offerToIsolate(found: FoundApp, warning: AppWarning): Promise<void> {
  const detail = `${warning.text}\n\nIsolating it restarts nothing. Calls from other sites are then refused, and each caller gets a warning from which you can allow it.`;
  const second = warning.isDismissed === true ? BRING_BACK : DISMISS;
  const chosen = await showWarning(
    `${found.app}: ${labelOfWarning(warning)}`,
    { modal: true, detail },
    ISOLATE,
    second,
  );
  if (chosen === ISOLATE) await isolateSite(found);
  else if (chosen === DISMISS) await dismiss(found, warning);
  else if (chosen === BRING_BACK) await setDismissed(found, warning, false);
}

export async function showAppWarning(found: FoundApp, warning: AppWarning, as: 'dialog' | 'notification') {
  if (warning.kind === REFUSED_CALL) await offerToAllow(found, warning, as);
  else if (warning.kind === OPEN_SITE) await offerToIsolate(found, warning);
  else await offerRemedy(found, warning, as);
}

async function offerRemedy(found: FoundApp, warning: AppWarning, as: 'dialog' | 'notification') {
  const { cluster, app } = found;
  const remedy = remedyOf(found, warning);
  const buttons = [
    remedy?.title ?? [],
    isAboutData(warning) ? COPY : [],
    ASK_AGENT,
    warning.isDismissed === true ? BRING_BACK : DISMISS,
  ].flat();
  const chosen = await (as === 'dialog'
    ? showWarning(`${app}: ${labelOfWarning(warning)}`, { modal: true, detail: warning.text }, ...buttons)
    : showWarning(`${app}: ${warning.text}`, ...buttons.slice(0, MAX_IN_NOTIFICATION)));
  if (chosen === COPY) await copyData(found);
  else if (chosen === ASK_AGENT) await askAgent(appTarget(cluster, { name: app, warning }));
  else if (chosen === DISMISS) await dismiss(found, warning);
  else if (chosen === BRING_BACK) await setDismissed(found, warning, false);
  else if (remedy !== undefined && chosen === remedy.title)
    await vscode.commands.executeCommand(remedy.command, appTarget(cluster, { name: app, warning }));
}

/** VS Code shows three notifications at once, and the deploy's result needs one. */
const MAX_NOTIFICATIONS = 2;

/** Shows what the checks have found after a deploy. The result has only the warnings that remain to be shown. */
export function reportFindings(
  found: FoundApp,
  { warnings = [], ...deployed }: Deployed,
  log: Services['log'],
): Deployed {
  const shown = deployed.findings?.slice(0, MAX_NOTIFICATIONS) ?? [];
  // Not awaited: a notification may stay open for hours.
  for (const warning of shown)
    showAppWarning(found, warning, 'notification').catch((error: unknown) => reportError(error, log));
  const others = warnings.filter((text) => !shown.some((each) => each.text === text));
  return { ...deployed, ...(others.length > 0 && { warnings: others }) };
}
