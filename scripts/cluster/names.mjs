/** The name server of the rig: `names.mjs ADDRESS FILE`. The file is read for each question, and has lines as /etc/hosts has. */
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';

const [address, file] = process.argv.slice(2);
const HEADER_BYTES = 12;
const TYPE_A = 1;
const TYPE_AAAA = 28;
const NO_SUCH_NAME = 3;
const server = createSocket('udp4');

/** An IPv6 address must have all its eight groups. */
const bytesOf = (ip) =>
  ip.includes(':')
    ? ip
        .split(':')
        .map((group) => parseInt(group, 16))
        .flatMap((group) => [group >> 8, group & 255])
    : ip.split('.');

server.on('message', (query, client) => {
  const labels = [];
  let end = HEADER_BYTES;
  for (; query[end] > 0; end += query[end] + 1) labels.push(query.toString('latin1', end + 1, end + 1 + query[end]));
  const lines = readFileSync(file, 'utf8')
    .split('\n')
    .map((line) => line.split(' '));
  const found = lines.filter(([, ...names]) => names.includes(labels.join('.').toLowerCase()));
  const type = query[end + 2];
  // Each answer points at the name in the question, and lives for one second.
  const answers = found
    .filter(([ip]) => type === (ip.includes(':') ? TYPE_AAAA : TYPE_A))
    .map(([ip]) => bytesOf(ip))
    .map((bytes) => [0xc0, HEADER_BYTES, 0, type, 0, 1, 0, 0, 0, 1, 0, bytes.length, ...bytes]);
  const header = [
    query[0],
    query[1],
    0x85,
    0x80 | (found.length > 0 ? 0 : NO_SUCH_NAME),
    0,
    1,
    0,
    answers.length,
    0,
    0,
    0,
    0,
  ];
  server.send(
    Buffer.from([...header, ...query.subarray(HEADER_BYTES, end + 5), ...answers.flat()]),
    client.port,
    client.address,
  );
});
server.bind(53, address);
