/** Where a value points. */

/** Longer values are keys or certificates. */
export const MAX_ADDRESS = 2000;

/** Each ends with the host. */
const HOSTS = [
  /^(?:\[")?[\w+.:-]{1,40}:\/\/(?:[^\s/]*@)?([\w.-]+|\[::1\])/,
  /(?:^|[\s;])(?:host|server)=([\w.-]+)/i,
  /^([a-z][\w.-]*|127\.0\.0\.1)(?=:\d+$)/i,
];

/** `DB_TYPE=postgres` names no host, even if a service has that name. */
export function findHost(name: string, text: string): RegExpExecArray | undefined {
  const isHost = /(?:HOST|HOSTNAME|SERVER|ADDR|ADDRESS|ENDPOINT|DOMAIN|URL|URI)$/i.test(name);
  const forms = isHost ? [...HOSTS, /^([\w.-]+)$/] : HOSTS;
  return forms.map((form) => form.exec(text.slice(0, MAX_ADDRESS))).find((found) => found !== null);
}

export const hostIn = (name: string, text: string): string | undefined => findHost(name, text)?.[1]?.toLowerCase();

export const isLocal = (host: string | undefined): boolean =>
  /^(?:localhost|127\.0\.0\.1|\[::1\]|host\.docker\.internal)$|\.(?:localhost|local|test)$/.test(host ?? '');
