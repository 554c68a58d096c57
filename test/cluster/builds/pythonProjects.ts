import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { visit } from '../apps/apps';
import { LOCKS } from './locks';
import { answers, readsRow, type Check, type Project } from './projects';
import { hasPlainImage } from './pythonImage';

const acceptsWebSocket =
  (path: string): Check =>
  async ({ address }) => {
    const { host, port } = new URL(address);
    const headers = {
      host,
      origin: address,
      connection: 'Upgrade',
      upgrade: 'websocket',
      'sec-websocket-version': '13',
      'sec-websocket-key': randomBytes(16).toString('base64'),
    };
    const request = get({ host: '127.0.0.1', port, path, headers, agent: false });
    const [reply] = (await Promise.race([once(request, 'upgrade'), once(request, 'response')])) as [IncomingMessage];
    reply.socket.destroy();
    assert.equal(reply.statusCode, 101);
  };

export const PYTHON_PROJECTS: readonly Project[] = [
  {
    name: 'channels-pip',
    shows: 'accepts a WebSocket',
    checks: [answers, acceptsWebSocket('/'), hasPlainImage],
  },
  {
    name: 'script-pipenv',
    shows: 'serves, although its Pipfile names a patch release of Python',
    lock: LOCKS.pipenv,
    checks: [answers, hasPlainImage],
  },
  {
    name: 'flask-uv-run',
    shows: 'starts with `uv run`, which would download packages and a Python',
    lock: LOCKS.uv,
    checks: [answers, hasPlainImage],
  },
  {
    name: 'streamlit-pip',
    shows: 'serves its page and accepts its WebSocket',
    checks: [
      async ({ address }) => assert.match(await visit(address), /^200 [^]*<title>Streamlit/),
      acceptsWebSocket('/_stcore/stream'),
      hasPlainImage,
    ],
  },
  { name: 'fastapi-pyproject', shows: 'reads a row', checks: [readsRow(), hasPlainImage] },
  {
    name: 'flask-poetry',
    shows: 'builds with a licence file, and reads a row',
    lock: LOCKS.poetry,
    checks: [readsRow(), hasPlainImage],
  },
  { name: 'flask-2023', shows: 'builds with old pins, and reads a row', checks: [readsRow(), hasPlainImage] },
  {
    name: 'flask-included',
    shows: 'compiles the psycopg2 of an included list, and reads a row',
    checks: [readsRow(), hasPlainImage],
  },
];
