/** For development: `node scripts/cluster/lab.mjs run test/cluster/rig/up.ts [CLUSTER] [COUNT]` */
import { publishedPorts } from '../../../src/providers/local/addresses';
import { nameOf } from '../../../src/providers/local/labels';
import { bareNodes } from './nodes';

const [clusterId = 'lab', count = '5'] = process.argv.slice(2);
for (const { tag, name, address } of await bareNodes(clusterId, Number(count))) {
  const ports = [...publishedPorts(address)].map(([port, published]) => `port ${port} at 127.0.0.1:${published}`);
  process.stdout.write(`${nameOf(tag)}-${name}: ${address}, ${ports.join(', ')}\n`);
}
