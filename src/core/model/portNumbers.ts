/** Ports of a node that the extension connects to from outside. */
export const SSH_PORT = 22;
export const HTTP_PORT = 80;
export const HTTPS_PORT = 443;

/** `port 80`, `ports 80, 443 and 2222`. */
export const listPorts = (ports: readonly number[]): string =>
  `${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ').replace(/, (?=\d+$)/, ' and ')}`;
