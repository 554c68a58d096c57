import type { HostInside } from '../../node/inside';
import { REGISTRIES } from '../../network/internet/registries';
import { releaseOf } from './about';
import { splitReference } from './images';

/** `deis/router` → Docker Hub's `deis/router`, `alpine` → its `library/alpine`, `quay.io/deis/router` → quay.io's `deis/router`. */
export function placeOf(repository: string): { readonly registry: string; readonly path: string } {
  const [first = '', ...rest] = repository.split('/');
  const isHost = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost');
  const path = isHost ? rest.join('/') : repository;
  const registry = isHost ? first : 'docker.io';
  return { registry, path: registry === 'docker.io' && !path.includes('/') ? `library/${path}` : path };
}

const ACCEPT = 'application/vnd.docker.distribution.manifest.v2+json';

/** Looks for an image's manifest as a pull does first. Undefined: the registry gives it; else why not, in docker's words. */
export async function askRegistry(
  inside: HostInside,
  reference: string,
  signal: AbortSignal,
  { readsOci = false } = {},
): Promise<string | undefined> {
  const { repository, tag } = splitReference(reference);
  const { registry, path } = placeOf(repository);
  const known = REGISTRIES.find(({ name }) => name === registry);
  const host = known?.host ?? registry;
  const get = async (url: string, headers: Readonly<Record<string, string>> = {}) =>
    await inside.simulation.fetch(inside.host, { url, method: 'GET', headers, signal });
  try {
    const scope = `repository:${path}:pull`;
    const given = known && (await get(`${known.realm}?service=${known.service}&scope=${encodeURIComponent(scope)}`));
    const { token } = JSON.parse(given?.body ?? '{}') as { token?: string }; // what our own site answers
    const headers = { accept: ACCEPT, ...(token !== undefined && { authorization: `Bearer ${token}` }) };
    const manifest = await get(`https://${host}/v2/${path}/manifests/${tag}`, headers);
    if (manifest.status !== 200) return explain(inside, reference, manifest);
    // Docker takes what it does not know for a signed manifest of schema 1.
    return !readsOci && manifest.body.includes('vnd.oci.') ? 'missing signature key' : undefined;
  } catch (error) {
    return `Error response from daemon: Get https://${host}/v2/: ${error instanceof Error ? error.message : String(error)}`;
  }
}

const NOT_HERE = [401, 404];

function explain(inside: HostInside, reference: string, { status, body }: { status: number; body: string }): string {
  if (NOT_HERE.includes(status)) {
    const { repository } = splitReference(reference);
    if (releaseOf(inside).version.startsWith('1.')) return `Error: image ${reference} not found`;
    return status === 404
      ? `Error response from daemon: manifest for ${reference} not found`
      : `Error response from daemon: repository ${repository} not found: does not exist or no pull access`;
  }
  const { errors: [first] = [] } = JSON.parse(body) as { errors?: readonly { code: string; message: string }[] }; // as above
  return `Error response from daemon: ${first?.code.toLowerCase() ?? status}: ${first?.message ?? ''}`;
}
