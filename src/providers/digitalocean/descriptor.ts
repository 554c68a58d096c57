import type { ProviderDescriptor } from '../../core/model/machines/descriptor';

const PANEL = 'https://cloud.digitalocean.com';

export const digitalOcean = {
  title: 'DigitalOcean',
  providerKind: 'cloud',
  facts: ['billed', 'public', 'account', 'createsMachines', 'powerOn', 'ownKernel', 'needsDns'],
  words: { machine: 'droplet', vendor: 'DigitalOcean' },
  // A droplet of this size costs $4 a month.
  defaultSize: 's-1vcpu-512mb-10gb',
  token: {
    page: `${PANEL}/account/api/tokens/new`,
    placeholder: 'dop_v1_…',
    // Personal, OAuth and refresh tokens.
    pattern: /\bdo[opr]_v1_[0-9a-zA-Z]+/g,
    // No call needs vpc (read), but without it the API does not report the private network of a droplet.
    scopes: `full access or these scopes: account, regions, sizes, image, actions, vpc (read); ssh_key, tag (read, create, delete); firewall, droplet (read, create, update, delete); for a reserved IP also reserved_ip (all) and project (read)`,
    // If this token expired, fail-over would stop working without notice.
    reservedIpScopes:
      'no expiry and the custom scopes reserved_ip (read, update), plus the read scopes that DigitalOcean requires for them',
    // No endpoint lists the scopes of a token.
    uncheckedScopes:
      "Whether the token may create droplets (scope `droplet:create`) can't be checked beforehand. Without it the setup stops " +
      'at "Create the droplets", before anything is billed.',
  },
  controlPanel: {
    machine: (id) => `${PANEL}/droplets/${id}`,
    firewalls: `${PANEL}/networking/firewalls`,
    domains: `${PANEL}/networking/domains`,
  },
  billing: { currency: '$', unit: 'second', hoursPerMonth: 672, minimum: 0.01, unassignedIpMonthly: 5 },
  dns: { kind: 'digitalocean', nameServers: 'ns1, ns2 and ns3.digitalocean.com' },
  calls: {
    sshKey: 'POST /v2/account/keys',
    tag: 'POST /v2/tags',
    firewall: 'POST /v2/firewalls',
    firewallRules: 'POST /v2/firewalls/…/rules',
    machines: 'POST /v2/droplets',
    reservedIp: 'POST /v2/reserved_ips',
    dnsRecords: (zone) => `POST /v2/domains/${zone}/records`,
  },
} satisfies ProviderDescriptor;
