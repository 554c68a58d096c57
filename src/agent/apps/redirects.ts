/** Judges where an app's home page sends its visitors. */
import { covers } from '../../core/model/apps/wildcards';
import { LOCAL_DOMAIN, localHost } from '../../core/model/cluster/names';
import type { Visit } from '../../core/ports/apps';
import { MAX_SUBJECT } from '../../protocol/checks';
import { httpsOfferOf, ordersCertificates } from '../router/httpsOffer';
import { allNames, type Routing } from '../router/routes';

/** An outside login is told who asks, or where the visitor returns to. */
const isLogin = ({ searchParams, search }: URL, from: URL): boolean =>
  searchParams.has('client_id') || searchParams.has('SAMLRequest') || search.includes(from.hostname);

/** Empty if the redirect needs no word. The result has no path or query, which may be secret. */
export function judgeRedirect(
  routing: Routing,
  from: URL,
  to: URL,
): Pick<Visit, 'leadsTo' | 'needsHttps' | 'needsCertificate'> {
  const hosts = routing.routes.flatMap((route) => [...allNames(route), localHost(route.app)]);
  // The nodes don't know the port on the user's computer.
  const isServed =
    hosts.some((host) => covers(host, to.hostname)) && (to.port === '' || to.hostname.endsWith(`.${LOCAL_DOMAIN}`));
  if (!isServed) return isLogin(to, from) ? {} : { leadsTo: `${to.protocol}//${to.host}`.slice(0, MAX_SUBJECT) };
  if (to.protocol !== 'https:') return {};
  if (httpsOfferOf(routing) !== 'on') return { needsHttps: true };
  const { tls, trustedProxies = [] } = routing;
  // A trusted proxy may have a certificate of its own.
  const isCertified =
    trustedProxies.length > 0 || tls?.certificates.some(({ host }) => covers(host, to.hostname)) === true;
  if (isCertified) return {};
  return ordersCertificates(routing) ? { needsCertificate: true } : { needsHttps: true };
}
