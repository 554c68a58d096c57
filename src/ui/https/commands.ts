import * as vscode from 'vscode';
import { hasPlatform } from '../../core/model/cluster/apps';
import { authorityTitle, isStaging, SHARED_QUOTA } from '../../core/model/apps/https';
import { ClusterError, invalidInput } from '../../core/model/errors';
import { isOnComputer } from '../../core/model/machines/providers';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import type { Authority } from '../../core/ports/apps';
import type { Arguments } from '../arguments';
import { clusterCommand, appCommand } from '../calls/frames';
import type { Command } from '../calls/services';
import { describeCertificate } from './describeCertificate';
import { choose, confirm, showInfo, showInputBox, tell } from '../dialogs';
import { withProgress } from '../progress';
import { readSetting } from '../settings';
import { resolveTarget } from '../target';
import { offerNewAddresses } from '../calls/newAddresses';
import { showLocalHttps } from './showLocalHttps';

const CHOICE = {
  cluster: hasPlatform,
  needs: 'https' as const,
  none: 'HTTPS needs a Docker Swarm cluster.',
};

const STAGING =
  'This certificate authority is for testing: browsers reject its certificates, so visitors will see a security error.';
const CHECK_SETTING = 'If you did not mean to use it, correct the setting deis.https.directoryUrl.';

export const enableHttps: Command = async (services, call) => {
  const { operator } = services;
  const given = call.by === 'apiCaller' ? readAuthority(call.args) : undefined;
  const found = await resolveTarget(operator, call, { question: 'Which cluster should get HTTPS?', ...CHOICE });
  if (found === undefined) return undefined;
  const { id, name } = found.cluster;
  const core = await operator.get();
  const directory = given?.directory ?? readSetting('https.directoryUrl').trim();
  // An authority in the user's own network may be able to reach this computer.
  if (call.by === 'user' && isOnComputer(found.cluster) && core.apps.https.isOnInternet(id, directory)) {
    await showLocalHttps(services, call, found.cluster);
    return undefined;
  }
  const termsUrl = await withProgress('Asking the certificate authority for its terms', ({ signal }) =>
    core.apps.https.readTerms(id, directory, signal),
  );
  const authority = given ?? (await askForConsent(core, found.cluster, directory, termsUrl));
  if (authority === undefined) return undefined;
  const enable = (chosen: Authority): Promise<void> =>
    withProgress(`Enabling HTTPS on ${name}`, ({ signal }) => core.apps.https.enable(id, chosen, signal));
  try {
    await enable(authority);
  } catch (error) {
    if (!ClusterError.is(error, 'replacesCertificates')) throw error;
    const risk = `${error.message} ${isStaging(directory) ? STAGING : 'Browsers may not trust this authority.'}`;
    if (call.by === 'apiCaller')
      throw invalidInput(`${risk} Nothing was changed. Pass another "directoryUrl", or "replaceCertificates": true.`);
    if (
      !(await confirm(`Replace the valid certificates of ${name}?`, `${risk} ${CHECK_SETTING}`, 'Replace Certificates'))
    )
      return undefined;
    await enable({ ...authority, replaceCertificates: true });
  }
  tell(
    call,
    `HTTPS is on. Each domain gets a certificate once it points to ${name}. Its row under Domains shows the state.`,
  );
  offerNewAddresses(services, call, found.cluster);
  return call.by === 'apiCaller' ? { termsUrl } : undefined;
};

function readAuthority(args: Arguments): Authority {
  args.allow('cluster', 'acceptTerms', 'email', 'directoryUrl', 'replaceCertificates', 'confirmed');
  if (!args.boolean('acceptTerms', false))
    throw invalidInput('Enable HTTPS needs "acceptTerms": true, which accepts the terms of the certificate authority.');
  return {
    directory: args.string('directoryUrl', readSetting('https.directoryUrl')).trim(),
    email: args.has('email') ? args.string('email').trim() : undefined,
    ...(args.boolean('replaceCertificates', false) && { replaceCertificates: true }),
  };
}

async function askForConsent(
  { apps }: Operator,
  cluster: ClusterSnapshot,
  directory: string,
  termsUrl: string | undefined,
): Promise<Authority | undefined> {
  const title = authorityTitle(directory);
  const withEmail = (text: string): Authority => ({ directory, email: text.trim() === '' ? undefined : text.trim() });
  const email = await showInputBox({
    title: `Enable HTTPS on ${cluster.name}`,
    prompt: `An email address for notices from ${title}. It is optional: the cluster renews certificates by itself.`,
    placeHolder: 'No address',
    ignoreFocusOut: true,
    validateInput: (text) => apps.https.findProblem(cluster.id, withEmail(text)),
  });
  if (email === undefined) return undefined;
  const detail = [
    ...(isStaging(directory) ? [`${STAGING} ${CHECK_SETTING}`] : []),
    termsUrl === undefined ? `${title} has no terms of service.` : `The terms: ${termsUrl}`,
    `${cluster.name} will order and renew a certificate for every domain of its apps, and redirect HTTP to HTTPS. The names appear in public certificate logs.`,
    ...(/\.(sslip|nip)\.io$/.test(cluster.domain ?? '') ? [SHARED_QUOTA] : []),
  ].join('\n\n');
  const accept = 'Accept and Enable';
  const read = 'Read Terms';
  // A modal dialog shows no links.
  const link = /^https?:\/\//.test(termsUrl ?? '') ? termsUrl : undefined;
  const buttons = link === undefined ? [accept] : [accept, read];
  for (;;) {
    const question = `Accept the terms of ${title}?`;
    const answer = await showInfo(question, { modal: true, detail }, ...buttons);
    if (answer !== read || link === undefined) return answer === accept ? withEmail(email) : undefined;
    await vscode.env.openExternal(vscode.Uri.parse(link));
  }
}

export const disableHttps = clusterCommand(
  {
    question: 'On which cluster do you want to disable HTTPS?',
    ...CHOICE,
    confirms: 'Disable HTTPS',
  },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const detail =
      'All domains without a certificate of your own will be served over HTTP only. Links with https:// will fail, and certificates will not be renewed.';
    if (call.by === 'user' && !(await confirm(`Disable HTTPS on ${name}?`, detail, 'Disable HTTPS'))) return;
    await withProgress(`Disabling HTTPS on ${name}`, ({ signal }) => core.apps.https.disable(id, signal));
    tell(call, `HTTPS is off on ${name}.`);
  },
);

/** A row of the tree has no room for the authority's whole answer. */
export const showCertificates = appCommand(
  { verb: 'see the certificates of' },
  async ({ core, cluster, app }, call) => {
    const { certificates = [] } = await withProgress(`Reading the certificates of ${app}`, ({ signal }) =>
      core.apps.readDetails(cluster.id, app, signal),
    );
    if (call.by === 'apiCaller') return certificates;
    const items = certificates.map((certificate) => {
      const { short, long } = describeCertificate(cluster, certificate);
      return { label: certificate.domain, description: short, detail: long };
    });
    if (items.length === 0) tell(call, `${cluster.name} does not order certificates.`);
    else await choose(items, { title: `Certificates of ${app}` });
    return undefined;
  },
);
