import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import * as v from 'valibot';
import { createClock } from '../../../src/adapters/net/clock';
import { createNodeGateway } from '../../../src/adapters/ssh/gateway';
import { generateHostKey } from '../../../src/core/ssh/keys/firstLogin';
import { describeKey, generatePrivateKey } from '../../../src/core/ssh/keys/privateKey';
import type { Dialer, NodeConnection } from '../../../src/core/ports/nodeConnection';
import { renderSwarmUserData } from '../../../src/platforms/swarm/setup/userData';
import { eventually } from './eventually';
import { stage } from './stage';

const Keys = v.object({
  privateKey: v.string(),
  bootstrapHostKey: v.object({ privateFile: v.string(), publicLine: v.string() }),
});

/** One set of keys for the life of the rig, so that a test file can log in to the nodes of another. */
const file = path.join(stage.folder, 'keys.json');
if (!existsSync(file))
  writeFileSync(
    file,
    JSON.stringify({ privateKey: await generatePrivateKey(), bootstrapHostKey: await generateHostKey() }),
  );
const { privateKey, bootstrapHostKey } = v.parse(Keys, JSON.parse(readFileSync(file, 'utf8')));

export const userData = (swapSizeMb = 0): string =>
  renderSwarmUserData({ bootstrapHostKey, publicKey: describeKey(privateKey).publicLine, swapSizeMb });

export const keys = { privateKey, trustedHostKeys: [bootstrapHostKey.publicLine] };

export const hostKeyFile = bootstrapHostKey.privateFile;

/** Logs in as `core` with the product's SSH client, once the node has booted from `userData`. `use` gets the connection. */
export async function withLogin<T>(
  dialer: Dialer,
  node: { readonly name: string; readonly address: string },
  use: (connection: NodeConnection) => Promise<T>,
): Promise<T> {
  const streams: Duplex[] = [];
  const connect: Dialer['connect'] = async (...to) => {
    const stream = await dialer.connect(...to);
    streams.push(stream);
    return stream;
  };
  const gateway = createNodeGateway({ dialer: { connect }, clock: createClock(), keepaliveMs: () => 10_000 });
  try {
    return await use(
      await eventually(() => gateway.connect({ clusterId: 'rig', name: node.name, address: node.address, ...keys })),
    );
  } finally {
    gateway.dispose();
    // If the node loses power before it has closed them, they keep the test's process for 40 seconds.
    for (const stream of streams) stream.destroy();
  }
}
