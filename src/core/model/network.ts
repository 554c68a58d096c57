/** Ports of a node that the extension connects to from outside. */
export const SSH_PORT = 22;
export const HTTP_PORT = 80;
export const HTTPS_PORT = 443;

/** `port 80`, `ports 80, 443 and 2222`. */
export const listPorts = (ports: readonly number[]): string =>
  `${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ').replace(/, (?=\d+$)/, ' and ')}`;

/** IPv4 networks that the Internet does not route. Tailscale and some vendors use the last, which is meant for carriers. */
export const PRIVATE_NETWORKS: readonly string[] = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10'];

export const MAX_PORT = 65_535;
