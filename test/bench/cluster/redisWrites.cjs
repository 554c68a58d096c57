/**
 * `node redisWrites.cjs HOST PORT PASSWORD CLIENTS WRITES` prints the writes per second. With the password `wait`, each write is followed by
 * WAIT 2 in the same packet, which valkey-benchmark can't send.
 */
const { connect } = require('node:net');

const [host, port, password, clients, writes] = process.argv.slice(2);
const waits = password === 'wait';
const request = Buffer.from(`SET key xxx\r\n${waits ? 'WAIT 2 0\r\n' : ''}`);
const replyBytes = waits ? '+OK\r\n:2\r\n'.length : '+OK\r\n'.length;
const buffer = Buffer.alloc(1024);
const start = performance.now();
let done = 0;

for (let client = 0; client < Number(clients); client++) {
  let bytes = 0;
  const callback = (length) => {
    bytes += length;
    if (bytes > replyBytes) throw new Error(buffer.toString('latin1', 0, length));
    if (bytes < replyBytes) return;
    bytes = 0;
    if (++done < Number(writes)) return void socket.write(request);
    console.log((1000 * done) / (performance.now() - start));
    process.exit();
  };
  const socket = connect({ host, port: Number(port), noDelay: true, onread: { buffer, callback } });
  socket.write(waits ? request : `AUTH ${password}\r\n`);
}
