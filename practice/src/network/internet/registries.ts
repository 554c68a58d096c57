import { createHash } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { imageFacts, type ImageFacts } from '../../daemons/docker/images';
import { isOciOnly } from '../../daemons/docker/publicImages';
import type { RegistryName } from '../../protocol';
import type { Internet } from './internet';
import { NO_TROUBLE, type Trouble } from './trouble';

/** A registry of container images as the Internet knows it: a request for a manifest needs a token, which every client gets. */
export interface Registry {
  /** What stands before an image's name. */
  readonly name: RegistryName;
  readonly host: string;
  /** Where its tokens come from. */
  readonly realm: string;
  readonly service: string;
}

export const REGISTRIES: readonly Registry[] = [
  {
    name: 'docker.io',
    host: 'registry-1.docker.io',
    realm: 'https://auth.docker.io/token',
    service: 'registry.docker.io',
  },
  { name: 'quay.io', host: 'quay.io', realm: 'https://quay.io/v2/auth', service: 'quay.io' },
];

const SCHEMA_2 = 'application/vnd.docker.distribution.manifest.v2+json';
const SCHEMA_1 = 'application/vnd.docker.distribution.manifest.v1+prettyjws';
const OCI_INDEX = 'application/vnd.oci.image.index.v1+json';
const MANIFEST = /^\/v2\/(?<repository>[a-z0-9._/-]+)\/manifests\/(?<tag>[\w.:-]+)$/;

export function serveRegistries(internet: Internet, trouble: Trouble = NO_TROUBLE): void {
  for (const registry of REGISTRIES) {
    const realm = new URL(registry.realm);
    internet.serve(registry.host, (request, response) => {
      const url = new URL(request.url ?? '/', `https://${registry.host}`);
      if (url.pathname === realm.pathname && realm.host === registry.host) giveToken(url, response);
      else answer({ registry, trouble }, request, { url, response });
    });
    if (realm.host !== registry.host) {
      internet.serve(realm.host, (request, response) => giveToken(new URL(request.url ?? '/', realm), response));
    }
  }
}

/** Anonymous, for one repository, whether that exists or not. */
function giveToken(url: URL, response: ServerResponse): void {
  const token = Buffer.from(url.searchParams.get('scope') ?? '').toString('base64url');
  json(response, 200, { token: `practice.${token}`, expires_in: 300 });
}

function answer(
  { registry, trouble }: { registry: Registry; trouble: Trouble },
  request: IncomingMessage,
  { url, response }: { url: URL; response: ServerResponse },
): void {
  const { repository = '', tag = '' } = MANIFEST.exec(url.pathname)?.groups ?? {};
  const scope = `repository:${repository}:pull`;
  const isAllowed = request.headers.authorization === `Bearer practice.${Buffer.from(scope).toString('base64url')}`;
  const facts = factsOf(registry, { repository, tag, trouble });
  // One that does not exist is not told from one that is private.
  if (repository === '' || !isAllowed || facts === 'no repository') {
    const challenge = `Bearer realm="${registry.realm}",service="${registry.service}"`;
    response.setHeader('www-authenticate', repository === '' ? challenge : `${challenge},scope="${scope}"`);
    refuse(response, 401, { code: 'UNAUTHORIZED', message: 'authentication required' });
  } else if (facts === 'no tag') {
    refuse(response, 404, { code: 'MANIFEST_UNKNOWN', message: 'manifest unknown' });
  } else if (registry.name === 'docker.io' && !hasPullsLeft(request, response, trouble)) {
    refuse(response, 429, { code: 'TOOMANYREQUESTS', message: LIMIT_REACHED });
  } else {
    sendManifest(response, facts, request.headers.accept);
  }
}

const LIMIT_REACHED =
  'You have reached your unauthenticated pull rate limit. https://www.docker.com/increase-rate-limit';

/** Docker Hub counts a GET of a manifest as a pull, 100 in six hours, and tells the count; HEAD is free. */
function hasPullsLeft({ method }: IncomingMessage, response: ServerResponse, trouble: Trouble): boolean {
  const isReached = trouble.isPullLimitReached();
  response.setHeader('ratelimit-limit', '100;w=21600');
  response.setHeader('ratelimit-remaining', `${isReached ? 0 : 100};w=21600`);
  return method === 'HEAD' || !isReached;
}

function factsOf(
  registry: Registry,
  { repository, tag, trouble }: { repository: string; tag: string; trouble: Trouble },
): ImageFacts | 'no repository' | 'no tag' {
  const image = repository.replace(/^library\//, '');
  if (trouble.isMissing(registry.name, image)) return 'no repository';
  if (trouble.isMissing(registry.name, `${image}:${tag}`)) return 'no tag';
  const name = `${registry.name}/${image}`;
  const isThere = ['latest', 'v1.13.4', '14'].some((known) => imageFacts(`${name}:${known}`) !== undefined);
  return isThere ? (imageFacts(`${name}:${tag}`) ?? 'no tag') : 'no repository';
}

function sendManifest(response: ServerResponse, { repository, tag, pulledMb }: ImageFacts, accept = ''): void {
  const mediaType = accept.includes(SCHEMA_2) || accept.includes('*/*') ? SCHEMA_2 : SCHEMA_1;
  const digest = `sha256:${createHash('sha256').update(`${repository}:${tag}`).digest('hex')}`;
  if (isOciOnly({ repository, tag })) {
    // Docker Hub sends it whatever the client accepts.
    json(response, 200, { schemaVersion: 2, mediaType: OCI_INDEX, manifests: [{ digest }] }, OCI_INDEX);
    return;
  }
  const layers = [{ size: pulledMb * 1_000_000, digest }];
  const manifest =
    mediaType === SCHEMA_2 ? { schemaVersion: 2, mediaType, layers } : { schemaVersion: 1, name: repository, tag };
  response.setHeader('docker-content-digest', digest);
  json(response, 200, manifest, mediaType);
}

const refuse = (response: ServerResponse, status: number, error: { code: string; message: string }): void =>
  json(response, status, { errors: [error] });

function json(response: ServerResponse, status: number, body: object, type = 'application/json'): void {
  const text = JSON.stringify(body);
  response.writeHead(status, { 'content-type': type, 'content-length': Buffer.byteLength(text) }).end(text);
}
