/** The token scopes that each call needs (DigitalOcean's OpenAPI description, `security`). Paths are relative to /v2. */
const SCOPES: readonly (readonly [method: string, path: RegExp, ...scopes: string[]])[] = [
  ['GET', /^\/account$/, 'account:read'],
  ['GET', /^\/regions$/, 'regions:read'],
  ['GET', /^\/sizes$/, 'sizes:read'],
  ['GET', /^\/images(\/|$)/, 'image:read'],
  ['GET', /^\/account\/keys(\/|$)/, 'ssh_key:read'],
  ['POST', /^\/account\/keys$/, 'ssh_key:create'],
  ['DELETE', /^\/account\/keys\//, 'ssh_key:delete'],
  ['GET', /^\/tags(\/|$)/, 'tag:read'],
  ['POST', /^\/tags$/, 'tag:create'],
  ['DELETE', /^\/tags\//, 'tag:delete'],
  ['GET', /^\/firewalls(\/|$)/, 'firewall:read'],
  ['POST', /^\/firewalls$/, 'firewall:create'],
  ['POST', /^\/firewalls\/[^/]+\/(rules|tags)$/, 'firewall:update'],
  ['DELETE', /^\/firewalls\//, 'firewall:delete'],
  ['GET', /^\/droplets(\/|$)/, 'droplet:read'],
  ['POST', /^\/droplets$/, 'droplet:create'],
  ['POST', /^\/droplets\/\d+\/actions$/, 'droplet:update'],
  ['DELETE', /^\/droplets\//, 'droplet:delete'],
  ['GET', /^\/actions\//, 'actions:read'],
  ['POST', /^\/tags\/[^/]+\/resources$/, 'tag:create', 'droplet:update'],
];

/** A resize needs it beside the scope of all actions (dropletActions_post.yml). */
export const RESIZE_SCOPE = 'droplet:create';

/** Only for clusters whose DNS records are at DigitalOcean. */
const DNS_SCOPES: typeof SCOPES = [
  ['GET', /^\/domains(\/|$)/, 'domain:read'],
  ['POST', /^\/domains(\/|$)/, 'domain:create'],
  ['DELETE', /^\/domains\//, 'domain:delete'],
];

/** Without them, a cluster is created without a reserved IP. */
const RESERVED_IP_SCOPES: typeof SCOPES = [
  ['GET', /^\/reserved_ips(\/|$)/, 'reserved_ip:read'],
  ['POST', /^\/reserved_ips$/, 'reserved_ip:create'],
  ['POST', /^\/reserved_ips\/[^/]+\/actions$/, 'reserved_ip:update'],
  ['DELETE', /^\/reserved_ips\//, 'reserved_ip:delete'],
];

/**
 * `method` is in upper case, `path` relative to /v2 and without query. If a call needs several scopes, the API does not say
 * which one is missing. `more` are those that the request's body calls for.
 */
export function scopeOf(method: string, path: string, more: readonly string[] = []): string | undefined {
  const [, , ...scopes] = [...SCOPES, ...DNS_SCOPES, ...RESERVED_IP_SCOPES].find(
    ([wanted, pattern]) => wanted === method && pattern.test(path),
  ) ?? ['', /^$/];
  return scopes.length === 0 ? undefined : [...scopes, ...more].join(' and ');
}
