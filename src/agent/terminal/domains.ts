/** The commands for an app's domains and certificates. */
import { MAX_BUNDLE_BYTES } from '../../core/defaults/https';
import { requireDomain } from '../../core/model/apps/appRules';
import { BUNDLE_TOO_LARGE, dayOf, describeHeldRedirect, type Certificate } from '../../core/model/apps/https';
import { warnOfRedirect } from '../../core/model/apps/primaryDomain';
import { isWildcard } from '../../core/model/apps/wildcards';
import { hasLocalHttps } from '../../core/model/cluster/names';
import { joinNames } from '../../core/model/format';
import type { App } from '../../protocol';
import { addDomain, removeDomain } from '../apps/appCalls';
import { domainsOfApp } from '../cluster/domainRecord';
import { readRelease } from '../cluster/releaseRecord';
import type { State } from '../cluster/state';
import { installedFor } from '../router/installed';
import { addCertificate, removeCertificate } from '../https/installedCalls';
import { fallBackTo } from '../system/unexpected';
import { timeOf } from './backupsAndJobs';
import { keptInLog } from './keepInLog';
import type { Operation } from './operation';
import { readInput } from './readInput';
import type { RequestOf, TerminalResult } from './request';
import { asTable } from './usage';

export function addAppDomain(operation: Operation, { domain }: RequestOf<'domains:add'>): Promise<TerminalResult> {
  const { agent, stream, state, app } = operation;
  return keptInLog(operation, `domains:add ${domain}`, async () => {
    await addDomain(agent, { app: app.name, domain });
    const redirect = warnOfRedirect(domain, app.settings);
    stream.send(
      redirect === undefined
        ? { event: 'output', text: `Visitors reach it once the DNS record of ${domain} points to the cluster.` }
        : { event: 'warning', text: redirect },
    );
    const added = { ...state, domains: [{ kind: 'domain' as const, domain, app: app.name }] };
    if (isWildcard(domain) && installedFor(added, domain) === undefined && !hasLocalHttps(state.cluster?.domain))
      stream.send({
        event: 'output',
        text: `For HTTPS, a wildcard needs a certificate of your own: deis certs:add -a ${app.name} < bundle.pem`,
      });
    return { lines: [`Added ${domain} to ${app.name}.`] };
  });
}

async function findVariablesWith({ apps }: State, domain: string): Promise<string[]> {
  const found: string[] = [];
  for (const { name: app, releases } of apps)
    for (const [name, value] of Object.entries((await readRelease(releases[0])).config))
      if (value.split(/[^\w.@-]/).includes(domain)) found.push(`${name} of ${app}`);
  return found;
}

export function removeAppDomain(
  operation: Operation,
  { domain }: RequestOf<'domains:remove'>,
): Promise<TerminalResult> {
  const { agent, stream, state, app } = operation;
  requireDomain(app.name, domain, domainsOfApp(state, app.name));
  return keptInLog(operation, `domains:remove ${domain}`, async () => {
    await removeDomain(agent, { app: app.name, domain });
    const stale = await findVariablesWith(state, domain).catch(fallBackTo([]));
    if (stale.length > 0)
      stream.send({
        event: 'warning',
        text: `These variables still have the removed domain, so logins and forms may fail: ${joinNames(stale, Infinity)}. Change them with "deis config:set".`,
      });
    return { lines: [`Removed ${domain} from ${app.name}.`] };
  });
}

function report({ stream }: Operation, { message, warning }: { message: string; warning?: string | undefined }) {
  if (warning !== undefined) stream.send({ event: 'warning', text: warning });
  return { lines: [message] };
}

export async function addAppCertificate(operation: Operation): Promise<TerminalResult> {
  const { agent, stream, app } = operation;
  stream.send({ event: 'step', step: 'upload', text: 'Reading the certificate and its key from standard input' });
  const usage = 'deis certs:add -a APP < bundle.pem';
  const pem = await readInput(stream, { bytes: MAX_BUNDLE_BYTES, tooLarge: BUNDLE_TOO_LARGE, usage });
  return await keptInLog(operation, 'certs:add', async () =>
    report(operation, await addCertificate(agent, { app: app.name, pem })),
  );
}

export const removeAppCertificate = (
  operation: Operation,
  { domain }: RequestOf<'certs:remove'>,
): Promise<TerminalResult> =>
  keptInLog(operation, `certs:remove ${domain ?? ''}`.trim(), async () =>
    report(operation, await removeCertificate(operation.agent, { app: operation.app.name, domain })),
  );

const WITHOUT_PROBLEM: Partial<Record<Certificate['state'], string>> = {
  off: 'HTTPS is off.',
  impossible: "The cluster can't order one for this name.",
  ordering: 'The cluster is ordering one.',
};

function describeForInfo({ state, isOwn, expiresAt, problem, heldFor }: Certificate): string {
  const valid =
    expiresAt === undefined ? 'none' : `${isOwn === true ? 'your own' : 'automatic'}, until ${dayOf(expiresAt)}`;
  const cause = problem ?? (heldFor === undefined ? WITHOUT_PROBLEM[state] : describeHeldRedirect(heldFor));
  return cause === undefined ? valid : `${valid}. ${cause}`;
}

/** What `apps` and `info` show of the app's names. */
export function showDomains({ domains, certificates = [], settings }: App) {
  const wildcards = domains.filter(isWildcard);
  const own = certificates.filter(({ isOwn }) => isOwn === true);
  const primaryDomain = settings?.primaryDomain ?? null;
  return {
    json: {
      primaryDomain,
      wildcards,
      certificates: certificates.map(({ domain, state, isOwn = false, expiresAt, problem = null, heldFor }) => ({
        domain,
        state,
        isOwn,
        expiresAt: expiresAt === undefined ? null : timeOf(expiresAt),
        problem,
        ...(heldFor && { redirectWaitsFor: heldFor }),
      })),
    },
    /** For the row of `apps`. */
    notes: [...wildcards, ...(own.length === 0 ? [] : ['own certificate'])],
    warnings: [...new Set(own.flatMap(({ problem }) => problem ?? []))],
    lines: [
      ...(primaryDomain === null ? [] : [`Primary domain: ${primaryDomain}. The other addresses redirect to it.`]),
      ...(wildcards.length === 0 ? [] : [`Wildcards: ${wildcards.join(' ')}`]),
    ],
    certificates: asTable(certificates.map((each) => [each.domain, describeForInfo(each)])),
  };
}
