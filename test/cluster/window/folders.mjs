/** The files of the apps that the window's story deploys. */

export const serverOf = (words) => `declare const require: (name: string) => any, process: any;
const answer: number = 6 * 7;
const secret = require('fs').existsSync('.env') ? 'leaked' : process.env.MOTTO || 'unset';
require('http').createServer((_: unknown, reply: any) => reply.end('${words} ' + answer + ', ' + secret)).listen(4321);
`;

/** It has no Dockerfile. Only the compiler of the first stage makes a program of it. */
export const APP = {
  'package.json': JSON.stringify({
    name: 'shop',
    engines: { node: '20.x' },
    scripts: { build: 'tsc --lib es5 server.ts', start: 'node server.js' },
  }),
  'package-lock.json': JSON.stringify({ name: 'shop', lockfileVersion: 3, packages: { '': { name: 'shop' } } }),
  'server.ts': serverOf('My own answer is'),
  '.env': 'MOTTO="cheap and cheerful"\nLEVEL=debug\n',
};

/** It answers with the status that its build finds in a secret. */
export const CHAT = {
  Dockerfile: `FROM node:20-slim
COPY chat/chat.js /
ARG CHANNEL
RUN --mount=type=secret,id=status cp /run/secrets/status /status.json || echo 200 > /status.json
EXPOSE 80
CMD ["node", "/chat.js"]
`,
  'chat.js': "require('http').createServer((_, reply) => reply.writeHead(require('/status.json')).end()).listen(80);",
  'package.json': JSON.stringify({ dependencies: { 'socket.io': '4' } }),
  'app.json': JSON.stringify({ cron: [{ command: 'test $CHANNEL = beta', schedule: '0 3 29 2 *' }] }),
  '.env.chat': 'STATUS=500\nCHANNEL=beta\nVITE_API=/api\n',
};
