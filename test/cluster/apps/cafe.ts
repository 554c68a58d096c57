/** A site whose API has no prefix. It keeps logins in memory behind a secure cookie, and takes forms only from its pages. */
const PAGE = `<!doctype html>
<button id="login">Log in</button> <button id="account">Account</button> <button id="order">Order</button>
<output></output>
<script type="module" src="/main.js"></script>`;

const SCRIPT = `async function show(call) {
  document.querySelector('output').textContent = await call.then((reply) => reply.text(), () => 'blocked');
}
const post = { method: 'POST', credentials: 'include', body: new URLSearchParams({ name: 'ada' }) };
const calls = {
  login: () => fetch(import.meta.env.VITE_API_URL + '/login', post),
  account: () => fetch(import.meta.env.VITE_API_URL + '/account', { credentials: 'include' }),
  order: () => fetch(import.meta.env.VITE_API_URL + '/orders', post),
};
for (const [id, call] of Object.entries(calls)) document.getElementById(id).onclick = () => show(call());`;

/** It sets its cookie only over HTTPS, as express-session does. */
const SERVER = `const cookie = { secure: process.env.NODE_ENV === 'production' };
const sessions = new Set();
function answer({ url, headers }, reply) {
  if (url === '/account') return sessions.has(/session=([\\w-]+)/.exec(headers.cookie)?.[1]) ? 'Hello' : 'Who?';
  if (headers.origin !== process.env.CLIENT_URL) return 'Refused';
  if (url === '/orders') return 'Ordered';
  const id = crypto.randomUUID();
  sessions.add(id);
  if (!cookie.secure || headers['x-forwarded-proto'] === 'https')
    reply.setHeader('set-cookie', 'session=' + id + '; HttpOnly; Secure; SameSite=Lax');
  return 'Logged in';
}
require('node:http').createServer((request, reply) => {
  reply.setHeader('access-control-allow-origin', request.headers.origin ?? '*');
  reply.setHeader('access-control-allow-credentials', 'true');
  reply.end(answer(request, reply));
}).listen(process.env.PORT);`;

/** The rig has no packages, so `sed` stands in for Vite. */
export const CAFE = {
  'client/package.json': JSON.stringify({ scripts: { build: 'vite build' }, devDependencies: { vite: '7' } }),
  'client/index.html': PAGE,
  'client/main.js': SCRIPT,
  'client/Dockerfile': `FROM httpd
COPY index.html main.js /www/
ARG VITE_API_URL
RUN sed -i "s|import.meta.env.VITE_API_URL|'$VITE_API_URL'|" /www/main.js
EXPOSE 80
`,
  'server/package.json': JSON.stringify({ scripts: { start: 'node index.js' }, dependencies: { express: '5' } }),
  'server/index.js': SERVER,
  'server/Dockerfile':
    'FROM node:20\nCOPY index.js /\nENV NODE_ENV=production\nEXPOSE 8080\nCMD ["node", "/index.js"]\n',
};
