import {
  dayOf,
  describeHeldRedirect,
  LOCAL_REFUSES_OWN,
  SHARED_QUOTA,
  WILDCARD_NEEDS_OWN,
  type Certificate,
} from '../../core/model/apps/https';
import { isWildcard } from '../../core/model/apps/wildcards';
import { hasLocalHttps } from '../../core/model/cluster/names';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { isPublic } from '../../core/model/machines/providers';
import { age } from '../words';

interface Words {
  /** For a row. */
  readonly short: string;
  readonly long: string;
}

/** When a domain's certificate expires, or why it has none. */
export function describeCertificate(
  cluster: Pick<ClusterSnapshot, 'provider' | 'domain'>,
  certificate: Certificate,
  now = Date.now(),
): Words {
  const { state, expiresAt, hasSharedQuota } = certificate;
  if (certificate.isOwn === true) return describeOwn(certificate);
  if (isWildcard(certificate.domain))
    return hasLocalHttps(cluster.domain)
      ? { short: 'no certificate', long: LOCAL_REFUSES_OWN }
      : { short: 'no certificate: add your own', long: WILDCARD_NEEDS_OWN };
  const { short, long } = describeState(cluster, certificate, now);
  if (expiresAt === undefined) {
    const isTried = hasSharedQuota && (state !== 'off' || isPublic(cluster));
    return { short: `no certificate: ${short}`, long: isTried ? `${long} ${SHARED_QUOTA}` : long };
  }
  const [day, time = ''] = new Date(expiresAt).toISOString().split('T');
  const valid = `The certificate expires on ${day} at ${time.slice(0, 5)} UTC.`;
  if (state === 'issued' && certificate.heldFor !== undefined)
    return {
      short: `HTTPS, no redirect yet · expires ${day}`,
      long: `${valid} ${describeHeldRedirect(certificate.heldFor)}`,
    };
  return state === 'issued'
    ? { short: `HTTPS · expires ${day}`, long: `${valid} ${long}` }
    : { short: `not renewed: ${short} · expires ${day}`, long: `${valid} It could not be renewed. ${long}` };
}

const describeOwn = ({ expiresAt, problem }: Certificate): Words => ({
  short: `your certificate ${expiresAt === undefined ? 'has expired' : `· expires ${dayOf(expiresAt)}`}`,
  long: `${problem === undefined ? '' : `${problem} `}The cluster can't renew a certificate of your own. Replace or remove it in App Settings.`,
});

function describeState(
  cluster: Pick<ClusterSnapshot, 'provider'>,
  { state, problem = '', nextTryAt = 0 }: Certificate,
  now: number,
): Words {
  switch (state) {
    case 'impossible':
      return { short: 'not a public name', long: 'A certificate needs a name in public DNS, such as www.example.com.' };
    case 'off':
      return isPublic(cluster)
        ? { short: 'terms not accepted', long: "HTTPS is off. Run Enable HTTPS to accept the authority's terms." }
        : { short: 'the cluster is not public', long: "A certificate authority can't reach this cluster." };
    case 'ordering':
      return { short: 'ordering…', long: 'The cluster checks where the name points, and orders a certificate.' };
    case 'issued':
      return { short: '', long: 'The cluster renews it by itself. HTTP redirects to HTTPS.' };
    case 'unresolved':
      return { short: 'does not point here', long: `${problem} The cluster checks it every minute.` };
    case 'givenUp':
      return {
        short: 'tried once, refused',
        long: `${problem}. Run Update Nodes, after which the cluster tries again by itself.`,
      };
    case 'failed': {
      const when = nextTryAt > now ? `in ${age(nextTryAt - now)}` : 'now';
      return { short: `order failed, next try ${when}`, long: `${problem}. The next try is ${when}.` };
    }
  }
}
