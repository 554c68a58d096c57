/** Debian's pebble, the test authority of Let's Encrypt, on the rig's computer. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { get, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { eventually } from './eventually';

export const ROOT = '/run/rig/root';
/** The name and the certificate of the rig's second registry, which nodes trust. */
export const HOST = 'registry.example.com';
export const ADDRESS = '203.0.113.2';
export const CERTIFICATE = '/etc/ssl/certs/rig.pem';
export const KEY = '/etc/docker/registry/key.pem';
const PORT = 14_000;
const MANAGEMENT_PORT = 15_000;

export interface Pebble {
  readonly directory: string;
  /** PEM. A client needs it to trust the certificates. */
  readonly root: string;
  /** All that it has printed. */
  log(): string;
  close(): Promise<void>;
}

/** Gives a name these addresses in the rig's DNS. */
export const addName = (name: string, ...addresses: string[]): void =>
  appendFileSync('/run/rig/hosts', addresses.map((address) => `${address} ${name}\n`).join(''));

/** It refuses orders for the names in `refused`. */
export async function startPebble(lifeSeconds: number, refused: readonly string[] = []): Promise<Pebble> {
  const pebble = {
    listenAddress: `${ADDRESS}:${PORT}`,
    managementListenAddress: `${ADDRESS}:${MANAGEMENT_PORT}`,
    certificate: CERTIFICATE,
    privateKey: KEY,
    httpPort: 80,
    tlsPort: 443,
    certificateValidityPeriod: lifeSeconds,
    domainBlocklist: refused,
  };
  writeFileSync(`${ROOT}/tmp/pebble.json`, JSON.stringify({ pebble }));
  // No chance: it neither sleeps nor rejects good nonces, and validates each order anew.
  const env = { ...process.env, PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '0', PEBBLE_AUTHZREUSE: '0' };
  const child = spawn('pebble', ['-config', '/tmp/pebble.json'], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  let log = '';
  child.stdout.on('data', (chunk: Buffer) => (log += chunk.toString()));
  const close = async (): Promise<void> => {
    child.kill();
    await ended;
  };
  const options: RequestOptions = {
    host: ADDRESS,
    port: MANAGEMENT_PORT,
    path: '/roots/0',
    agent: false,
    servername: HOST,
    ca: readFileSync(ROOT + CERTIFICATE),
  };
  const readRoot = (): Promise<string> =>
    new Promise((resolve, reject) => get(options, (reply) => resolve(text(reply))).on('error', reject));
  const root = await eventually(readRoot).catch(async (error: unknown) => {
    await close();
    throw error;
  });
  return { directory: `https://${HOST}:${PORT}/dir`, root, log: () => log, close };
}
