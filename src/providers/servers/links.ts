/** Tries the private network with real connections. Every Debian has Perl, and nothing is written. */
import { randomBytes } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { splitLines } from '../../core/parse/lines';
import type { NodeConnection } from '../../core/ports/nodeConnection';
import type { Card } from './facts';
import LISTEN from './listen.pl';
import CALL from './call.pl';
import EXCHANGE from './exchange.pl';

export interface Listener {
  /** Where it answers, for `callListeners`. */
  at(address: string): string;
  close(): Promise<void>;
}

export interface Link {
  /** The address that the caller has used. */
  readonly source: string;
  readonly carriesFullPackets: boolean;
}

/** On the cluster's own port if that is free, so that a vendor's firewall is noticed. */
export async function listen(node: NodeConnection, port: number, signal: AbortSignal): Promise<Listener> {
  const name = randomBytes(8).toString('hex');
  const stdinStream = new PassThrough();
  let ended: Promise<unknown> = Promise.resolve();
  const chosen = await new Promise<string>((resolve) => {
    let output = '';
    const onStdout = (text: string): void => {
      const [, digits] = /deis:port (\d+)\n/.exec((output = output.slice(-100) + text)) ?? [];
      if (digits !== undefined) resolve(digits);
    };
    const command = ['perl', '-e', LISTEN, String(port), name];
    // A server that can't listen counts as one that is not reached.
    const giveUp = (): void => resolve(String(port));
    ended = node.exec(command, { stdinStream, onStdout, signal, timeoutMs: 60_000 }).then(giveUp, giveUp);
  });
  return {
    at: (address) => `${address}:${chosen}=${name}`,
    async close() {
      stdinStream.end();
      await ended;
    },
  };
}

/** The places that answer. */
export async function callListeners(
  node: NodeConnection,
  places: readonly string[],
  signal: AbortSignal,
): Promise<Map<string, Link>> {
  const { stdout } = await node.exec(['perl', '-e', CALL, ...places], { signal });
  return parseLinks(stdout);
}

/** All servers must call this at the same time. Resolves with what has arrived here, by `SENDER'S NAME@OWN ADDRESS`. */
export async function exchangeDatagrams(
  node: NodeConnection,
  own: { readonly port: number; readonly name: string },
  others: readonly Card[],
  signal: AbortSignal,
): Promise<Map<string, Link>> {
  const places = others.map(({ address, mtu }) => `${address}=${mtu}`);
  const { stdout } = await node.exec(['perl', '-e', EXCHANGE, String(own.port), own.name, ...places], { signal });
  return parseLinks(stdout);
}

function parseLinks(stdout: string): Map<string, Link> {
  return new Map(
    splitLines(stdout).flatMap((line) => {
      const [, size, place, source = ''] = /^deis:(small|large) (\S+) ([\d.]+)$/.exec(line) ?? [];
      return place === undefined ? [] : [[place, { source, carriesFullPackets: size === 'large' }]];
    }),
  );
}
