/** Where a web process listens that the routers can't reach, and what its user has to change. */
import { readFile } from 'node:fs/promises';
import { APP_FILE } from '../../core/model/apps/appFile';
import { joinNames } from '../../core/model/format';
import { inspectContainer } from '../docker/containers';
import { REFUSES_IPV4 } from './checkSpec';
import { fallBackTo } from '../system/unexpected';

/** Says that the last health check was refused its connection. */
const REFUSED = 'refused';
/** The loopback, and each single IPv6 address. */
const OUT_OF_REACH = /^(?:127\.|\[(?!::\]))/;
const MAX_LISTENERS = 20;
const MAX_NAMED = 3;

/** The kernel prints an address as 32-bit words in the processor's byte order. */
function decodeAddress(hex: string): string {
  const bytes = Buffer.from(hex, 'hex').swap32();
  const digits = bytes.toString('hex');
  if (bytes.length === 4 || /^0{20}ffff/.test(digits)) return bytes.subarray(-4).join('.');
  return new URL(`http://[${digits.replaceAll(/.{4}(?!$)/g, '$&:')}]`).hostname;
}

/** Each listener in the text of /proc/net/tcp and tcp6, as `ADDRESS:PORT`. */
export function parseListeners(tables: string): string[] {
  const sockets = [...tables.matchAll(/^ *\d+: ([\dA-F]{8}|[\dA-F]{32}):([\dA-F]{4}) \S+ 0A /gm)];
  const listeners = sockets.map(([, hex = '', port = '']) => `${decodeAddress(hex)}:${Number.parseInt(port, 16)}`);
  return [...new Set(listeners)].slice(0, MAX_LISTENERS);
}

/** Runs on the container's node. Gives its listeners, and then `REFUSED` if that applies. */
export async function readListeners(id: string): Promise<string[]> {
  const { Pid = 0, Health } = (await inspectContainer(id))?.State ?? {};
  const read = (table: string): Promise<string> => readFile(`/proc/${Pid}/net/${table}`, 'utf8').catch(fallBackTo(''));
  const listeners = parseListeners((await read('tcp')) + (await read('tcp6')));
  return Health?.Log.at(-1)?.ExitCode === REFUSES_IPV4 ? [...listeners, REFUSED] : listeners;
}

/** `report` comes from `readListeners`. `isPortOfFile`: the app's deis.jsonc decides its port. */
export function explainUnreachable(
  report: readonly string[],
  port: number,
  startSeconds: number,
  isPortOfFile = false,
): string {
  const wanted = `0.0.0.0:${port}`;
  const listeners = report.filter((line) => line !== REFUSED);
  const onPort = listeners.filter((listener) => listener.endsWith(`:${port}`));
  const isRefused = report.includes(REFUSED);
  if (isRefused && onPort.includes(`[::]:${port}`))
    return `A new web process listens on [::]:${port} for IPv6 only, but the routers connect over IPv4. Make it listen on ${wanted}.`;
  if (onPort.length > 0 && onPort.every((listener) => OUT_OF_REACH.test(listener)))
    return `A new web process listens only on ${joinNames(onPort, MAX_NAMED)}, which the routers can't reach. Make it listen on ${wanted}.`;
  if (isRefused)
    return `A new web process refuses connections to port ${port} at its container's address. Make it listen on ${wanted}, on all interfaces.`;
  const late = `A new web process did not listen on port ${port} within ${startSeconds} s.`;
  const slow = 'If it needs longer, set START_SECONDS.';
  if (onPort.length > 0) return `${late} ${slow}`;
  const found = listeners.length === 0 ? '' : ` It listens on ${joinNames(listeners, MAX_NAMED)}.`;
  // Another PORT does not help a process that listens on the loopback only.
  const mayBePort = listeners.length === 0 || listeners.some((listener) => !OUT_OF_REACH.test(listener));
  const change = isPortOfFile
    ? `set "port" to its port in ${APP_FILE}`
    : "set PORT to its port in the Dockerfile or the app's configuration";
  const otherwise = mayBePort ? `, or ${change}` : '';
  return `${late}${found} Make it listen on ${wanted}${otherwise}. ${slow}`;
}
