import { Readable } from 'node:stream';
import { transport } from '../../../src/agent/system/http';
import { logTime } from '../../../src/core/parse/appLog';
import type { MemoryCluster } from './memoryCluster';

/** Makes these lines the log of every app, as release `version` has printed it on the first node. `FakeSystem` undoes that. */
export function printInLogs(cluster: MemoryCluster, texts: readonly string[], version = 2, at = Date.now()): void {
  const { send } = transport;
  const lines = texts.map((text, index) => ({ time: logTime(at + index), process: 'web.1', version, text }));
  transport.send = async (target, path, options) => {
    if (!path.startsWith('/logs')) return await send(target, path, options);
    const isFirst = 'host' in target && target.host === cluster.nodes.nodes[0].address;
    const body = (isFirst ? lines : []).map((line) => Buffer.from(`${JSON.stringify(line)}\n`));
    return Object.assign(Readable.from(body), { statusCode: 200, headers: {} }) as never;
  };
}
