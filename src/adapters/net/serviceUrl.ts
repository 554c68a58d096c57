import net from 'node:net';
import { invalidInput } from '../../core/model/errors';

/**
 * The origin of a service that receives secrets: https, or http on this computer only (a practice cloud or a test).
 * The address may end in `/` or `/v2`, as in DigitalOcean's documentation.
 * @throws ClusterError invalidInput
 */
export function serviceOrigin(text: string, what: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const problem = url === undefined ? 'is not a web address' : findProblem(url);
  if (url === undefined || problem !== undefined) {
    throw invalidInput(`${what} ${problem ?? 'is not usable'}. Correct it in the settings.`, 'openSettings');
  }
  return url.origin;
}

/** Whether data sent there is encrypted or stays on this computer. */
export function isPrivate(url: URL): boolean {
  return url.protocol === 'https:' || (url.protocol === 'http:' && isLoopback(url.hostname));
}

export function isLoopback(hostname: string): boolean {
  return ['localhost', '[::1]', '::1'].includes(hostname) || (net.isIPv4(hostname) && hostname.startsWith('127.'));
}

function findProblem(url: URL): string | undefined {
  if (!isPrivate(url)) {
    return 'must begin with https:// (http:// is accepted on this computer only)';
  }
  if (url.username !== '' || url.password !== '') {
    return 'must not contain a user name or password';
  }
  if (url.search !== '' || url.hash !== '' || !['/', '/v2', '/v2/'].includes(url.pathname)) {
    return 'must end after the host name';
  }
  return undefined;
}
