import { hasLocalHttps } from '../../core/model/cluster/names';
import type { Routing } from './routes';

/** `local`: beside HTTP, and only for a visitor who asks for it. */
export type HttpsOffer = 'on' | 'off' | 'local';

/** A certificate may still be on its way, and a trusted proxy may have its own. */
export function httpsOfferOf({ domain, tls, trustedProxies = [] }: Routing): HttpsOffer {
  if (hasLocalHttps(domain)) return 'local';
  return tls !== undefined || trustedProxies.length > 0 ? 'on' : 'off';
}

/** While HTTPS is off, the routers still serve the owner's certificates, but no other one is on its way. */
export const ordersCertificates = ({ tls }: Routing): boolean => tls?.thumbprint !== undefined;
