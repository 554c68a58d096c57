/** Leads the user to HTTPS if an app's logins need it. */
import { joinNames } from '../../../model/format';
import { BROWSER_WILL_ASK } from '../../../model/apps/https';
import { needsDns } from '../../../model/machines/providers';
import type { Deployed } from '../../release/appDeploy';
import { NO_CERTIFICATE } from '../../release/deployNotes';
import type { Deployment } from './deployment';
import type { Flow } from './flow';
import { APP_FILE } from '../../../model/apps/appFile';
import { refersToAddress } from '../../file/references';

const READ_MS = 10_000;

const isWarned = ({ findings = [] }: Deployed): boolean =>
  findings.some(({ kind }) => kind === 'needsHttps' || kind === 'needsCertificate');

/** Undefined unless the deploy sets its apps up. `cause` says why their logins may need HTTPS. */
function describeSetUp({ declared }: Deployment) {
  if (declared?.isFirst !== true) return undefined;
  const values = declared.apps.flatMap(({ env = {} }) => Object.values(env));
  return {
    hasAddresses: values.some((value) => typeof value === 'string' && refersToAddress(value)),
    cause: declared.apps.some(({ https }) => https === true) ? `${APP_FILE} has "https"` : undefined,
  };
}

/** The checks may see a secure cookie that the file does not name. Addresses that are in the apps' variables by now must keep their scheme. */
async function followChecks({ plans, display }: Flow, deployment: Deployment, results: readonly Deployed[]) {
  const { request } = deployment;
  const setUp = describeSetUp(deployment);
  if (setUp === undefined || setUp.hasAddresses || !results.some(isWarned)) return;
  const apps = results.map(({ app }) => app);
  await display.step(`Configuring ${request.app}`, (context) => plans.preferHttps(request.cluster.id, apps, context));
}

/** The apps are released, so a failure here only leaves them with their usual addresses. */
async function withBrowserAddresses(flow: Flow, deployment: Deployment, results: Deployed[]): Promise<Deployed[]> {
  const { cluster } = deployment.request;
  if (needsDns(cluster)) return results;
  await followChecks(flow, deployment, results).catch(() => undefined);
  const { addresses } = flow.apps;
  const complete = async (each: Deployed): Promise<Deployed> => {
    if (each.isPrivate === true) return each;
    const found = await addresses
      .findForBrowser(cluster.id, each.app, AbortSignal.timeout(READ_MS))
      .catch(() => undefined);
    return found === undefined || found === each.address ? each : { ...each, browserAddress: found };
  };
  return await Promise.all(results.map(complete));
}

/** Each address has its own certificate, and a browser does not ask about one that only a script calls. */
function describeHttps(address: string, others: readonly Deployed[]): string {
  const apis = others.flatMap(({ browserAddress }) => browserAddress ?? []);
  const also = apis.length === 0 ? '' : ` Do the same at ${joinNames(apis)}, or the front end can't call that address.`;
  return `Its logins need ${address}. ${BROWSER_WILL_ASK}${also}`;
}

/**
 * The checks see no cookie that only a login sets, so a first deploy says if the code asks for a secure one. That is no warning, because the
 * code may choose by a condition, and some browsers accept such a cookie from localhost.
 */
async function findNote(
  flow: Flow,
  deployment: Deployment,
  own: Deployed,
  others: readonly Deployed[],
): Promise<Pick<Deployed, 'httpsNote' | 'needsCertificate'>> {
  const setUp = describeSetUp(deployment);
  if (setUp === undefined) return {};
  if (own.browserAddress?.startsWith('https:') === true)
    return { httpsNote: describeHttps(own.browserAddress, others) };
  const isUntold = own.address.startsWith('http://') && own.firstPage === undefined && !isWarned(own);
  if (setUp.cause === undefined || !isUntold) return {};
  const need = `${setUp.cause}, so logins may work only over HTTPS.`;
  return (await isHttpsOn(flow, deployment, own.app))
    ? { httpsNote: `${need} ${NO_CERTIFICATE}`, needsCertificate: true }
    : { httpsNote: `${need} Run Enable HTTPS.` };
}

/** The cluster's snapshot may be older than the setup that turned it on, so the app's names are read. */
async function isHttpsOn({ apps }: Flow, { request }: Deployment, app: string): Promise<boolean> {
  const details = await apps.readDetails(request.cluster.id, app, AbortSignal.timeout(READ_MS)).catch(() => undefined);
  return details?.certificates?.some(({ state }) => state !== 'off' && state !== 'impossible') === true;
}

export async function noteSecureCookie(flow: Flow, deployment: Deployment, found: Deployed[]): Promise<Deployed[]> {
  const results = await withBrowserAddresses(flow, deployment, found);
  const own = results.find(({ app }) => app === deployment.request.app);
  const others = results.filter((each) => each !== own);
  const note = own && (await findNote(flow, deployment, own, others));
  return results.map((each) => (each === own ? { ...each, ...note } : each));
}
