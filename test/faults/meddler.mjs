/** Stands between a window and the practice cloud's API and discovery service, notes every call, and makes one kind of them fail. */
import { once } from 'node:events';
import http from 'node:http';

/** `POST /v2/droplets/123/actions` and the like as one kind of call. */
export const kindOf = (method, url) => {
  const { pathname } = new URL(url, 'http://localhost');
  const parts = pathname
    .split('/')
    .map((part) =>
      /^([\d.]+|[0-9a-f]{12,16}|[0-9a-f]{2}(:[0-9a-f]{2}){15}|[0-9a-f-]{36}|deis-cluster.*)$/i.test(
        decodeURIComponent(part),
      )
        ? '*'
        : part,
    );
  return `${method} ${parts.join('/')}`;
};

export async function readAll(stream) {
  const chunks = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks);
}

const refuse = (status, id, message, headers = {}) => ({ status, headers, body: JSON.stringify({ id, message }) });

/**
 * What can happen to a call. `before` answers instead of the cloud or breaks the connection; `after` changes the reply of a call that
 * had its effect. `isOnce`: the next call of the kind is well again; the others last until the step or the window has ended.
 */
export const API_FAILURES = {
  'refused before send': { before: () => 'break' },
  'reply lost': { after: () => 'break', isOnce: true },
  429: { before: () => refuse(429, 'too_many_requests', 'API rate limit exceeded.', { 'retry-after': '60' }) },
  500: { before: () => refuse(500, 'server_error', 'Unexpected server-side error') },
  'time-out': { after: () => 'hang', isOnce: true },
  'truncated JSON': {
    after: (reply) => ({ ...reply, body: reply.body.subarray(0, Math.floor(reply.body.length / 2)) }),
    isOnce: true,
  },
  'wrong shape': {
    after: ({ status }) => ({
      status: status === 204 ? 200 : status,
      body: Buffer.from('{"links":{},"meta":{"total":"many"},"droplets":7}'),
    }),
    isOnce: true,
  },
  401: { before: () => refuse(401, 'unauthorized', 'Unable to authenticate you') },
  quota: {
    before: () => refuse(422, 'unprocessable_entity', 'creating this/these droplet(s) will exceed your droplet limit'),
  },
  cancel: { cancels: true, isOnce: true },
};

export async function startMeddler(target) {
  const calls = [];
  let plan;
  const { host } = new URL(target);
  const server = http.createServer((request, response) => {
    forward(request, response).catch(() => response.destroy());
  });

  async function forward(request, response) {
    const { method = 'GET', url = '/' } = request;
    const text = await readAll(request);
    const { step } = meddler;
    const kind = kindOf(method, url);
    const isPlanned = plan?.kind === kind && (plan.step ?? step) === step;
    const failure = isPlanned ? API_FAILURES[plan.failure] : undefined;
    if (failure !== undefined) {
      plan.onHit();
      if (failure.cancels === true) plan.onCancel();
      if (failure.isOnce === true) plan = undefined;
      const instead = failure.before?.();
      if (instead === 'break') return void request.socket.destroy();
      if (instead !== undefined) {
        response.writeHead(instead.status, { 'content-type': 'application/json', ...instead.headers });
        return void response.end(instead.body);
      }
    }
    const outgoing = http.request(target + url, {
      method,
      agent: false,
      headers: { ...request.headers, host },
    });
    response.on('close', () => outgoing.destroy());
    outgoing.end(text);
    const [incoming] = await once(outgoing, 'response');
    calls.push({ step, kind, hasBody: incoming.statusCode !== 204 });
    // The discovery service has the same address, which is told here.
    if (url === '/practice/info') {
      const text = String(await readAll(incoming)).replaceAll(target, meddler.origin);
      response.writeHead(incoming.statusCode, { 'content-type': 'application/json' });
      return void response.end(text);
    }
    if (failure?.after === undefined) {
      response.writeHead(incoming.statusCode, incoming.headers);
      incoming.on('error', () => response.destroy());
      incoming.pipe(response);
      return;
    }
    const changed = failure.after({ status: incoming.statusCode, body: await readAll(incoming) });
    if (changed === 'break') return void request.socket.destroy();
    if (changed === 'hang') return; // Until the caller gives up.
    response.writeHead(changed.status, { 'content-type': 'application/json' });
    response.end(changed.body);
  }

  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const meddler = {
    origin: `http://127.0.0.1:${server.address().port}`,
    /** The calls that were answered, in their order. */
    calls,
    /** The window's step. */
    step: undefined,
    /** `kind` is the kind of call that fails, `step` the only step in which it does. */
    fail(next) {
      plan = next;
    },
    heal() {
      plan = undefined;
    },
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
  return meddler;
}
