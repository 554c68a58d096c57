import type { IncomingMessage, ServerResponse } from 'node:http';
import * as v from 'valibot';
import { bootSleep, hostAddress, publish, work } from './boot';
import { CephStore } from './cephStore';
import type { Behaviour, ContainerContext } from './context';
import { untilStopped } from './context';
import { readBody, send, sendJson } from './http';
import { reportIfUnexpected } from '../../unexpected';

/** Blobs in the gateway, an address in etcd. */
export const registry: Behaviour = async (context) => {
  const { etcd, log } = context;
  await bootSleep(context);
  await etcd.waitFor('/deis/store/gateway/host');
  await etcd.set('/deis/registry/bucketName', 'registry');
  await work(context, 2000);
  context.listen(5000, (request, response) => {
    serve(context, request, response).catch((error: unknown) => {
      reportIfUnexpected(error);
      log(`registry: ${error instanceof Error ? error.message : String(error)}`);
      if (!response.headersSent) sendJson(response, 500, { error: 'Internal Server Error' });
    });
  });
  log('deis-registry running...');
  context.ready();
  await publish(context, {
    '/deis/registry/host': hostAddress(context),
    '/deis/registry/port': context.environment['EXTERNAL_PORT'] ?? '5000',
    '/deis/registry/protocol': 'http',
  });
  return await untilStopped(context.signal);
};

const IMAGE = /^\/v1\/images\/([0-9a-f]{64})\/json$/;
const REPOSITORY = /^\/v1\/repositories\/([a-z0-9._/-]+)$/;
/** An image's description is a few kilobytes. */
const MAX_BODY = 1024 * 1024;

const tagsSchema = v.record(v.string(), v.string());

/** Version 1 of the registry protocol. A layer is its description: what is in it lies on no practice node. */
async function serve(context: ContainerContext, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const path = (request.url ?? '/').replace(/\?.*$/, '').replace(/(.)\/$/, '$1');
  if (path === '/v1/_ping') {
    sendJson(response, 200, true, { 'x-docker-registry-version': '0.9.1' });
    return;
  }
  const image = IMAGE.exec(path)?.[1];
  const repository = REPOSITORY.exec(path)?.[1];
  if (image === undefined && repository === undefined) {
    send(response, path === '/' ? 200 : 404, '"docker-registry server"');
    return;
  }
  const store = new CephStore(context.inside);
  if (!store.isAvailable || context.etcd.peek('/deis/store/gateway/host') === undefined) {
    context.log('boto: socket.error: [Errno 111] Connection refused');
    sendJson(response, 500, { error: 'Internal Server Error' });
    return;
  }
  const body = request.method === 'PUT' ? await readBody(request, MAX_BODY) : '';
  if (Buffer.byteLength(body) > MAX_BODY) {
    sendJson(response, 413, { error: 'Request Entity Too Large' });
    return;
  }
  if (image !== undefined) answerImage(store, { name: `registry.image.${image}`, body }, { request, response });
  else answerRepository(store, { ...partsOf(repository ?? ''), body }, { request, response });
}

/** `ann/web/tags/v2`: what stands behind the name is `images`, `tags` or a tag. */
function partsOf(path: string): Omit<RepositoryCall, 'body'> {
  const parts = path.split('/');
  const at = parts.findIndex((part, index) => index > 0 && (part === 'images' || part === 'tags'));
  return at < 0
    ? { repository: path, list: undefined, tag: undefined }
    : { repository: parts.slice(0, at).join('/'), list: parts[at], tag: parts[at + 1] };
}

interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
}

function answerImage(
  store: CephStore,
  { name, body }: { readonly name: string; readonly body: string },
  { request, response }: Exchange,
): void {
  if (request.method === 'PUT') {
    store.write(name, JSON.parse(body));
    sendJson(response, 200, true);
    return;
  }
  const found = store.read(name);
  if (found === undefined) sendJson(response, 404, { error: 'Image not found' });
  else sendJson(response, 200, found);
}

interface RepositoryCall {
  readonly repository: string;
  readonly list: string | undefined;
  readonly tag: string | undefined;
  readonly body: string;
}

function answerRepository(
  store: CephStore,
  { repository, list, tag, body }: RepositoryCall,
  { request, response }: Exchange,
): void {
  const name = `registry.tags.${encodeURIComponent(repository)}`;
  const tags = v.parse(tagsSchema, store.read(name) ?? {});
  const isKnown = Object.keys(tags).length > 0;
  if (list !== 'tags') {
    // The list of an image's layers is announced before and after they are sent.
    if (request.method === 'PUT') send(response, list === undefined ? 200 : 204, list === undefined ? '""' : '');
    else if (isKnown)
      sendJson(
        response,
        200,
        Object.values(tags).map((id) => ({ id })),
      );
    else sendJson(response, 404, { error: 'images not found' });
  } else if (tag === undefined) {
    sendJson(response, isKnown ? 200 : 404, isKnown ? tags : { error: 'Repository not found' });
  } else if (request.method === 'PUT') {
    store.write(name, { ...tags, [tag]: v.parse(v.string(), JSON.parse(body)) });
    sendJson(response, 200, true);
  } else if (request.method === 'DELETE' && tags[tag] !== undefined) {
    store.write(name, Object.fromEntries(Object.entries(tags).filter(([each]) => each !== tag)));
    sendJson(response, 200, true);
  } else {
    sendJson(response, tags[tag] === undefined ? 404 : 200, tags[tag] ?? { error: 'Tag not found' });
  }
}
