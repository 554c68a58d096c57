import * as v from 'valibot';
import type { HostInside, Output } from '../../node/inside';
import { splitReference } from './images';
import type { Image, NewImage } from './imageTypes';
import { reportIfUnexpected } from '../../unexpected';

/** `10.132.0.1:5000/app`: a registry of one's own, named by address or port. */
export const isPrivate = (repository: string): boolean =>
  /^(?:[^/]+:\d+|\d+\.\d+\.\d+\.\d+|localhost)\//.test(repository);

const strings = v.record(v.string(), v.string());
const texts = v.array(v.string());
const topSchema = v.object({
  config: v.object({
    environment: strings,
    exposedPorts: texts,
    entrypoint: texts,
    command: texts,
    workingDirectory: v.optional(v.string()),
    user: v.optional(v.string()),
    volumes: v.optional(texts),
    labels: v.optional(strings),
  }),
  layers: v.array(v.object({ id: v.string(), createdBy: v.string(), diskMb: v.number(), createdAt: v.number() })),
});

interface Place {
  readonly registry: string;
  readonly path: string;
}

function placeIn(repository: string): Place {
  const slash = repository.indexOf('/');
  return { registry: repository.slice(0, slash), path: repository.slice(slash + 1) };
}

type Call = (
  method: string,
  path: string,
  body?: string,
) => Promise<{ readonly status: number; readonly body: string }>;

const callerOf =
  (inside: HostInside, registry: string, signal: AbortSignal): Call =>
  async (method, path, body) =>
    await inside.simulation.fetch(inside.host, {
      url: `http://${registry}${path}`,
      method,
      signal,
      headers: { 'content-type': 'application/json' },
      ...(body === undefined ? {} : { body }),
    });

/** By version 1 of the registry protocol, the only one that deis-registry speaks. A text is what went wrong, in Docker's words. */
export async function fetchImage(
  inside: HostInside,
  { repository, tag }: { readonly repository: string; readonly tag: string },
  signal: AbortSignal,
): Promise<NewImage | string> {
  const { registry, path } = placeIn(repository);
  const call = callerOf(inside, registry, signal);
  try {
    const images = await call('GET', `/v1/repositories/${path}/images`);
    if (images.status === 404) return `Error: image ${path}:${tag} not found`;
    if (images.status !== 200) return `Error response from daemon: HTTP code: ${images.status}`;
    const found = await call('GET', `/v1/repositories/${path}/tags/${tag}`);
    if (found.status === 404) return `Tag ${tag} not found in repository ${repository}`;
    const id = v.parse(v.string(), JSON.parse(found.body));
    const image = await call('GET', `/v1/images/${id}/json`);
    if (image.status !== 200) return `Error pulling image (${tag}) from ${repository}, HTTP code ${image.status}`;
    return v.parse(topSchema, JSON.parse(image.body));
  } catch (error) {
    reportIfUnexpected(error);
    return unreachable(registry, error);
  }
}

export async function sendImage(
  inside: HostInside,
  { repository, image }: { readonly repository: string; readonly image: Image },
  { output, signal }: { readonly output: Output; readonly signal: AbortSignal },
): Promise<string | undefined> {
  if (!isPrivate(repository)) return 'unauthorized: authentication required';
  const { registry, path } = placeIn(repository);
  const { tag } = splitReference(image.reference);
  const call = callerOf(inside, registry, signal);
  const { id, config, layers } = image;
  try {
    const index = JSON.stringify([{ id, Tag: tag }]);
    const opened = await call('PUT', `/v1/repositories/${path}/`, index);
    if (opened.status >= 300) return refusal(path, opened);
    for (const layer of layers) {
      const isThere = (await call('GET', `/v1/images/${layer.id}/json`)).status === 200;
      const sent = isThere ? undefined : await sendLayer(inside, { call, signal, label: path }, layer);
      if (sent !== undefined && sent.status >= 300) return refusal(path, sent);
      output.stdout(`${layer.id.slice(0, 12)}: ${isThere ? 'Already exists' : 'Image successfully pushed'}\n`);
    }
    const steps = [
      [`/v1/images/${id}/json`, JSON.stringify({ config, layers })],
      [`/v1/repositories/${path}/tags/${tag}`, JSON.stringify(id)],
      [`/v1/repositories/${path}/images`, index],
    ] as const;
    output.stdout(
      `Pushing tag for rev [${id.slice(0, 12)}] on {http://${registry}/v1/repositories/${path}/tags/${tag}}\n`,
    );
    for (const [target, body] of steps) {
      const reply = await call('PUT', target, body);
      if (reply.status >= 300) return refusal(path, reply);
    }
    return undefined;
  } catch (error) {
    reportIfUnexpected(error);
    return unreachable(registry, error);
  }
}

/** A layer travels as fast as it is pulled. */
async function sendLayer(
  { simulation, host }: HostInside,
  { call, signal, label }: { readonly call: Call; readonly signal: AbortSignal; readonly label: string },
  layer: Image['layers'][number],
): Promise<{ readonly status: number; readonly body: string }> {
  if (layer.diskMb >= 1) {
    await simulation.ledger.delay(
      'push',
      `${host.name} ${label}`,
      simulation.profile.pullMs(label, layer.diskMb / 3),
      signal,
    );
  }
  return await call('PUT', `/v1/images/${layer.id}/json`, JSON.stringify(layer));
}

const refusal = (path: string, { status, body }: { readonly status: number; readonly body: string }): string =>
  `Error: Status ${status} trying to push repository ${path}: ${JSON.stringify(body)}`;

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'getsockopt: connection refused',
  ETIMEDOUT: 'i/o timeout',
  ECONNRESET: 'read: connection reset by peer',
};

function unreachable(registry: string, error: unknown): string {
  const { code = '', message = '' } = error as { code?: string; message?: string }; // of Node's own sockets, or ours
  const reason = REASONS[code] ?? REASONS[/E[A-Z]{5,}/.exec(message)?.[0] ?? ''] ?? message;
  return `Error response from daemon: Get http://${registry}/v1/_ping: dial tcp ${registry}: ${reason}`;
}
