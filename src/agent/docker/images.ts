import * as v from 'valibot';
import { messageOf } from '../errors';
import { mustRun } from '../system/program';
import { jsonLines } from '../system/lines';
import { log, MINUTE } from '../system/timing';
import { ignoreMissing, openDocker, readDocker, removeFromDocker, callDocker } from './api';

const Keys = v.pipe(
  v.nullish(v.record(v.string(), v.unknown()), {}),
  v.transform((record) => Object.keys(record)),
);

/** Zero stands for Docker's default. */
const OrZero = v.optional(v.number(), 0);

const Image = v.object({
  Id: v.string(),
  Size: v.number(),
  Config: v.object({
    Env: v.nullish(v.array(v.string()), []),
    Cmd: v.nullish(v.array(v.string()), []),
    Entrypoint: v.nullish(v.array(v.string()), []),
    ExposedPorts: Keys,
    Volumes: Keys,
    StopSignal: v.optional(v.string(), 'SIGTERM'),
    Shell: v.nullish(v.array(v.string())),
    Healthcheck: v.nullish(
      v.object({
        Test: v.nullish(v.array(v.string()), []),
        Interval: OrZero,
        Timeout: OrZero,
        StartPeriod: OrZero,
        Retries: OrZero,
      }),
    ),
  }),
});
export type Image = v.InferOutput<typeof Image>;

export const inspectImage = (name: string): Promise<Image> => readDocker(Image, `/images/${name}/json`);

export const hasImage = async (name: string): Promise<boolean> =>
  (await inspectImage(name).catch(ignoreMissing)) !== undefined;

export async function listTags(repository: string): Promise<string[]> {
  const schema = v.array(v.object({ RepoTags: v.nullish(v.array(v.string()), []) }));
  const images = await readDocker(schema, '/images/json', { filters: { reference: [repository] } });
  return images
    .flatMap((image) => image.RepoTags)
    .flatMap((name) => (name.startsWith(`${repository}:`) ? [name.slice(repository.length + 1)] : []));
}

export const tagImage = (name: string, repo: string, tag: string): Promise<void> =>
  callDocker(`/images/${name}/tag`, { query: { repo, tag } });

/** The layers stay while another name or a container uses them. */
export const untagImage = (name: string): Promise<void> => removeFromDocker(`/images/${name}`, { force: true });

/**
 * Docker does not sync the layers that it pulls until it creates a container, so a loss of power would leave their files empty. A failure
 * is only logged, because the images are usable.
 */
export const flushImages = (): Promise<void> =>
  mustRun(['sync', '--file-system', '/var/lib/docker']).catch((error: unknown) => log(messageOf(error)));

interface Transfer {
  readonly login?: { readonly username: string; readonly password: string } | undefined;
  readonly signal?: AbortSignal;
  readonly onLine?: (text: string) => void;
}

const Progress = v.object({
  id: v.optional(v.string()),
  status: v.optional(v.string()),
  progress: v.optional(v.string()),
  error: v.optional(v.string()),
});

async function transfer(path: string, query: Record<string, string>, options: Transfer): Promise<void> {
  const { login = {}, signal, onLine } = options;
  // Docker expects URL-safe base64, but with padding.
  const auth = Buffer.from(JSON.stringify(login)).toString('base64').replaceAll('+', '-').replaceAll('/', '_');
  const ask = { query, headers: { 'x-registry-auth': auth }, idleMs: 5 * MINUTE, ...(signal && { signal }) };
  for await (const message of jsonLines(await openDocker(path, { method: 'POST', ...ask }))) {
    const { id, status, progress, error } = v.parse(Progress, message);
    if (error !== undefined) throw new Error(error);
    if (status !== undefined && progress === undefined) onLine?.(id === undefined ? status : `${id}: ${status}`);
  }
}

/** Without a tag Docker would pull every tag. */
export const withTag = (name: string): string => (/[:@][^/]*$/.test(name) ? name : `${name}:latest`);

export const pullImage = (name: string, options: Transfer = {}): Promise<void> =>
  transfer('/images/create', { fromImage: withTag(name) }, options);

export const pushImage = (repository: string, tag: string, signal: AbortSignal): Promise<void> =>
  transfer(`/images/${repository}/push`, { tag }, { signal });
