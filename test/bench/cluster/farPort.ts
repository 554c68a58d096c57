/** Puts distance between this process and a port of this computer. It needs no support for delays in the kernel. */
import { once } from 'node:events';
import net, { type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** A change also applies to the connections that are open. */
export const distance = { roundTripMs: 0 };

function forwardLate(from: Socket, to: Socket): void {
  let queue: Promise<unknown> = Promise.resolve();
  const later = (work: () => unknown): void => {
    const due = distance.roundTripMs === 0 ? undefined : sleep(distance.roundTripMs / 2);
    queue = Promise.all([queue, due]).then(work);
  };
  from.on('data', (data) => later(() => to.write(data)));
  from.on('close', () => later(() => to.destroy())).on('error', () => undefined);
}

/** Resolves with a port that leads to `port`. */
export async function openFarPort(port: number): Promise<number> {
  const server = net.createServer({ noDelay: true }, (client) => {
    const far = new net.Socket().setNoDelay().connect(port, '127.0.0.1');
    forwardLate(client, far);
    forwardLate(far, client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}
