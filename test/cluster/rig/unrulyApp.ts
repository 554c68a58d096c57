/** An app that misbehaves on request, each time up to the number in the path. It answers with an id that changes when it restarts. */
const SERVER = `const { fork, spawn, execFile } = require('node:child_process');
const id = require('node:crypto').randomUUID();
const kept = [];
const take = (mb) => { while (mb-- > 0) kept.push(Buffer.alloc(2 ** 20, 1)); };
const paced = async (times, ms, work) => {
  for (let n = 0; n < times; n++) { await work(n); await new Promise((resolve) => setTimeout(resolve, ms)); }
};
const allocate = (file) => new Promise((resolve) => execFile('fallocate', ['-l', 50 * 2 ** 20, file], resolve));
const ways = {
  hold: take,
  leak: (mb) => paced(mb / 5, 200, () => take(5)),
  child: (mb) => fork(__filename, [mb]),
  spin: (seconds) => spawn('timeout', [seconds, 'sh', '-c', 'while :; do :; done']),
  fork: (count) => spawn('sh', ['-c', 'for n in $(seq $0); do sleep 300 & done', count], { stdio: 'ignore' }),
  fill: (mb) => paced(mb / 50, 100, (n) => allocate((n % 2 ? '/data/' : '/tmp/') + n)),
};
if (process.argv[2]) take(process.argv[2]);
else require('node:http').createServer((request, response) => {
  const [, way, amount] = request.url.split('/');
  if (way === 'hang') return;
  response.end(id, () => ways[way]?.(Number(amount)));
}).listen(8080);
`;

export const UNRULY_APP = {
  'server.js': SERVER,
  Dockerfile:
    'FROM node:20-slim\nCOPY server.js /\nVOLUME /data\nEXPOSE 8080\nCMD ["node", "--max-old-space-size=2000", "/server.js"]\n',
};
