import type { Duplex } from 'node:stream';
import type { HttpHandler, Timeline } from '../../ports';
import { dial } from '../../programs/ssh/client/dial';
import type { ContainerContext } from '../deis/context';
import { deaf } from '../deis/http';
import { recoverWith } from '../../unexpected';

/** Go's own SSH server. */
export const BUILDER_BANNER = 'SSH-2.0-Go\r\n';

/** nginx's `proxy_timeout`: a connection without data ends. */
const SILENCE_MS = 20 * 60_000;

/** A port that speaks SSH. Programs of a node that only look whether something listens hear its first line. */
export const sshPort = (serve: (stream: Duplex) => void, isThere: () => boolean = () => true): HttpHandler =>
  Object.assign(deaf.bind(undefined), { greet: () => (isThere() ? BUILDER_BANNER : undefined), tunnel: serve });

/** Port 2222 of a router: a plain TCP proxy to the builder, wherever that runs. */
export function builderStream({ etcd, host, simulation, signal }: ContainerContext): HttpHandler {
  const { power } = host;
  const builder = (): string | undefined => etcd.peek('/deis/builder/host');
  const serve = async (client: Duplex): Promise<void> => {
    client.on('error', () => client.destroy());
    const address = builder();
    const port = Number(etcd.peek('/deis/builder/port') ?? '2223');
    const upstream = address === undefined ? '' : await dial(host, simulation, { address, port, signal });
    if (typeof upstream === 'string') {
      client.destroy();
      return;
    }
    const close = (): void => {
      if (power.aborted) return; // A node without power closes nothing.
      client.destroy();
      upstream.destroy();
    };
    signal.addEventListener('abort', close, { once: true });
    const dropletId = simulation.network.dropletAt(address ?? '');
    const peerPower = dropletId === undefined ? undefined : simulation.host(dropletId)?.power;
    const awaitSilence = (): void => closeWhenSilent(client, simulation.timeline, close);
    peerPower?.addEventListener('abort', awaitSilence, { once: true });
    client.once('close', () => peerPower?.removeEventListener('abort', awaitSilence));
    upstream.on('error', close).once('close', () => {
      signal.removeEventListener('abort', close);
      client.end();
    });
    client.once('close', () => upstream.destroy());
    client.pipe(upstream).pipe(client);
  };
  return sshPort(
    (client) => void serve(client).catch(recoverWith(() => client.destroy())),
    () => builder() !== undefined,
  );
}

/**
 * For a client whose builder lost its power. No timer runs while that one lives: with `--speed max`, time would jump to the end of
 * the silence of a client that is only slow.
 */
function closeWhenSilent(client: Duplex, timeline: Timeline, close: () => void): void {
  let cancel = timeline.after(SILENCE_MS, close);
  client.on('data', () => {
    cancel();
    cancel = timeline.after(SILENCE_MS, close);
  });
  client.once('close', () => cancel());
}
