import * as vscode from 'vscode';
import { cleanDomain, type AppRules } from '../../core/model/apps/appRules';
import { SHARED_QUOTA, WILDCARD_NEEDS_OWN } from '../../core/model/apps/https';
import { warnOfRedirect } from '../../core/model/apps/primaryDomain';
import { isWildcard } from '../../core/model/apps/wildcards';
import type { AppDetails } from '../../core/model/cluster/apps';
import { hasLocalHttps } from '../../core/model/cluster/names';
import { appCommand } from '../calls/frames';
import { canUse } from '../needs';
import { choose, confirm, showInfo, showInputBox, tell } from '../dialogs';
import { withProgress } from '../progress';
import { Target } from '../target';
import type { FoundApp } from '../calls/findApp';
import { followDomain, offerNewAddresses } from '../calls/newAddresses';

const DETAILS_MS = 5_000;

export const addDomain = appCommand({ verb: 'add a domain to', allow: ['domain'] }, async (found, call, services) => {
  const { core, cluster, app } = found;
  const domain =
    call.by === 'apiCaller' ? call.args.string('domain') : await askForDomain(core.apps.rulesOf(cluster.id), app);
  if (domain === undefined) return undefined;
  await withProgress(`Adding ${domain} to ${app} on ${cluster.name}`, (context) =>
    core.apps.addDomain(cluster.id, app, domain, context),
  );
  const added = cleanDomain(domain);
  const details = canUse(cluster, 'appSettings')
    ? await core.apps.readDetails(cluster.id, app, AbortSignal.timeout(DETAILS_MS)).catch(() => undefined)
    : undefined;
  const warning = warnOfRedirect(added, details?.settings);
  if (call.by === 'apiCaller') return warning === undefined ? undefined : { warning };
  const message = warning ?? `${app} answers requests for ${added} as soon as its DNS record points to the routers.`;
  void offerHttps(found, details, added, message);
  offerNewAddresses(services, call, cluster, { app, domain: added });
  return undefined;
});

async function offerHttps(
  { cluster }: FoundApp,
  details: AppDetails | undefined,
  domain: string,
  message: string,
): Promise<void> {
  const {
    state = 'impossible',
    hasSharedQuota,
    isOwn,
  } = details?.certificates?.find((one) => one.domain === domain) ?? {};
  const isOn = state !== 'off' && state !== 'impossible' && isOwn !== true;
  const notes = [...(isOn ? ['Then it gets a certificate.'] : []), ...(isOn && hasSharedQuota ? [SHARED_QUOTA] : [])];
  if (isWildcard(domain) && isOwn !== true && !hasLocalHttps(cluster.domain)) notes.push(WILDCARD_NEEDS_OWN);
  const enable = 'Enable HTTPS…';
  // Without a button, VS Code shows only the first words.
  if ((await showInfo([message, ...notes].join(' '), state === 'off' ? enable : 'OK')) === enable)
    await vscode.commands.executeCommand('deis.https.enable', new Target(cluster.id));
}

const askForDomain = (rules: AppRules, app: string): Thenable<string | undefined> =>
  showInputBox({
    title: `Add Domain to ${app}`,
    prompt: 'Enter the full domain name. The app also keeps its current address.',
    placeHolder: 'www.example.com',
    ignoreFocusOut: true,
    validateInput: (text) => rules.domainProblem(cleanDomain(text)),
  });

export const removeDomain = appCommand(
  { verb: 'remove a domain from', allow: ['domain'] },
  async ({ core, cluster, app }, call, services) => {
    let domain = call.by === 'apiCaller' ? call.args.string('domain') : call.target?.app?.domain;
    if (domain === undefined) {
      const { domains } = await withProgress(`Reading the domains of ${app}`, ({ signal }) =>
        core.apps.readDetails(cluster.id, app, signal),
      );
      if (domains.length === 0) {
        void showInfo(`${app} has no domains of its own.`);
        return undefined;
      }
      domain = await choose(domains, { title: `Which domain of ${app} do you want to remove?` });
    }
    if (domain === undefined || (call.by === 'user' && !(await isRemovalConfirmed(app, cluster.name, domain))))
      return undefined;
    const chosen = domain;
    await withProgress(`Removing ${chosen} from ${app} on ${cluster.name}`, (context) =>
      core.apps.removeDomain(cluster.id, app, chosen, context),
    );
    tell(call, `Removed ${chosen} from ${app}.`);
    const warning = await followDomain(services, call, cluster, { app, kind: 'removed', domain: cleanDomain(chosen) });
    return warning === undefined ? undefined : { warning };
  },
);

async function isRemovalConfirmed(app: string, cluster: string, domain: string): Promise<boolean> {
  const detail = `${app} will no longer answer requests for ${domain}. The DNS record is not deleted.`;
  return await confirm(`Remove ${domain} from ${app} on ${cluster}?`, detail, 'Remove Domain');
}
