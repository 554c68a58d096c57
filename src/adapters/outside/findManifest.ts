import * as v from 'valibot';
import type { Finding } from '../../core/ports/provider';
import { describeStatus, findingOf, type Fetch } from './ask';
import { readText } from '../net/readText';

/** A registry of container images. Reading needs a token, which is available without an account. */
interface Registry {
  /** The prefix of image names in `docker pull`. */
  readonly prefix: string;
  readonly origin: string;
  readonly tokenUrl: string;
}

const DOCKER_HUB: Registry = {
  prefix: '',
  origin: 'https://registry-1.docker.io',
  tokenUrl: 'https://auth.docker.io/token?service=registry.docker.io',
};

/** Deis also published its images there. */
const QUAY: Registry = {
  prefix: 'quay.io/',
  origin: 'https://quay.io',
  tokenUrl: 'https://quay.io/v2/auth?service=quay.io',
};

/** Docker on the nodes can't read these. Docker Hub sends them also to a client that has not asked for them. */
const OCI = /^application\/vnd\.oci\./i;
const MANIFESTS = [
  'application/vnd.docker.distribution.manifest.v2+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v1+prettyjws',
  'application/vnd.docker.distribution.manifest.v1+json',
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
].join(', ');

const MAX_TOKEN_BYTES = 64 * 1024;
const Word = v.pipe(v.string(), v.regex(/^[\x21-\x7e]+$/));
/** Registries use either of the two names. */
const Token = v.union([
  v.pipe(
    v.object({ token: Word }),
    v.transform(({ token }) => token),
  ),
  v.pipe(
    v.object({ access_token: Word }),
    v.transform(({ access_token }) => access_token),
  ),
]);

/** `[host/]repository[:tag][@digest]` */
const NAME = /^(?:(?<host>[^/]*[.:][^/]*|localhost)\/)?(?<path>[\w./-]+)(?::(?<tag>[\w.-]+))?(?:@(?<digest>[\w:]+))?$/;
/** An address or a port is in the nodes' network rather than in that of this computer. */
const PUBLIC_HOST = /^[a-z\d.-]+\.[a-z]+$/i;

/** Looks for the image at the registry in its name. Without one, at Docker Hub and then at quay.io. */
export async function findManifest(ask: Fetch, image: string, signal: AbortSignal): Promise<Finding> {
  const { host = 'docker.io', path, tag = 'latest', digest } = NAME.exec(image)?.groups ?? {};
  if (path === undefined || !PUBLIC_HOST.test(host)) return { state: 'unknown', reason: 'not at a public registry' };
  const repository = host !== 'docker.io' || path.includes('/') ? path : `library/${path}`;
  const question = { repository, reference: digest ?? tag, signal };
  if (host !== 'docker.io') return await findElsewhere(ask, `https://${host}`, question);
  const atHub = await findAt(ask, DOCKER_HUB, question);
  // Only Deis images can be pulled from another registry, which is set in etcd.
  if (atHub.state !== 'missing' || !image.startsWith('deis/')) return atHub;
  const atQuay = await findAt(ask, QUAY, question);
  return atQuay.state === 'available' ? { state: 'available', where: `${QUAY.prefix}${image}` } : atQuay;
}

interface Question {
  readonly repository: string;
  readonly reference: string;
  readonly signal: AbortSignal;
}

/** Its first refusal says where tokens come from. */
async function findElsewhere(ask: Fetch, origin: string, question: Question): Promise<Finding> {
  const reply = await askManifest(ask, origin, question);
  const challenge = reply.headers.get('www-authenticate') ?? '';
  const realm = /realm="(https:\/\/[^"?#]+)"/.exec(challenge)?.[1];
  if (reply.status !== 401 || realm === undefined) return findingOfManifest(reply);
  const service = encodeURIComponent(/service="([^"]*)"/.exec(challenge)?.[1] ?? '');
  return await findAt(ask, { origin, tokenUrl: `${realm}?service=${service}` }, question);
}

async function findAt(
  ask: Fetch,
  { origin, tokenUrl }: Omit<Registry, 'prefix'>,
  question: Question,
): Promise<Finding> {
  const reply = await ask(`${tokenUrl}&scope=repository:${question.repository}:pull`, { signal: question.signal });
  const text = await readText(reply, MAX_TOKEN_BYTES);
  if (!reply.ok) return { state: 'unknown', reason: describeStatus(reply.status) };
  const token = v.safeParse(v.pipe(v.string(), v.parseJson(), Token), text);
  if (!token.success) return { state: 'unknown', reason: 'no token in the reply of the registry' };
  return findingOfManifest(await askManifest(ask, origin, question, { authorization: `Bearer ${token.output}` }));
}

/** HEAD does not count against Docker Hub's pull limit. */
async function askManifest(
  ask: Fetch,
  origin: string,
  { repository, reference, signal }: Question,
  login: Readonly<Record<string, string>> = {},
): Promise<Response> {
  const headers = { ...login, accept: MANIFESTS };
  const reply = await ask(`${origin}/v2/${repository}/manifests/${reference}`, { method: 'HEAD', headers, signal });
  await reply.body?.cancel();
  return reply;
}

function findingOfManifest({ ok, status, headers }: Response): Finding {
  if (ok && OCI.test(headers.get('content-type') ?? '')) return { state: 'missing', isOci: true };
  // Registries answer 401, not 404, for a repository that does not exist.
  return status === 401 ? { state: 'missing' } : findingOf(status);
}
