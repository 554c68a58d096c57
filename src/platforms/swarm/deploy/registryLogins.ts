import * as v from 'valibot';
import { registryLoginsSecret } from '../../../core/model/cluster/secretKeys';
import { parseReply } from '../../../core/parse/reply';
import type { DeployContext, RegistryLogin } from '../../../core/ports/apps';
import type { Run } from '../../../core/ports/step';

const schema = v.array(v.object({ registry: v.string(), username: v.string(), password: v.string() }));
export type Login = v.InferOutput<typeof schema>[number];

/** As Docker reads a name: its first part is a registry if it looks like a host. */
export function registryOf(image: string): string {
  const [, first = ''] = /^([^/]+)\//.exec(image) ?? [];
  const isHost = /[.:A-Z]/.test(first) || first === 'localhost';
  return isHost && first !== 'index.docker.io' ? first.toLowerCase() : 'docker.io';
}

/** The first of the images whose registry Docker's `lines` name. If they name none, a mirror of Docker Hub has answered. */
export const findNamedImage = (images: readonly string[], lines: readonly string[]): string | undefined =>
  images.find((image) => lines.some((line) => line.includes(`${registryOf(image)}/`))) ??
  images.find((image) => registryOf(image) === 'docker.io');

async function readLogins({ secrets, clusterId }: Run): Promise<Login[]> {
  return parseReply(schema, (await secrets.get(registryLoginsSecret(clusterId))) ?? '[]', 'the stored logins');
}

const merged = (old: readonly Login[], added: readonly Login[]): Login[] => [
  ...old.filter(({ registry }) => !added.some((one) => one.registry === registry)),
  ...added,
];

interface Pulls {
  readonly images: readonly string[];
  /** For the first image, in place of a stored one. */
  readonly login?: RegistryLogin | undefined;
  /** The image whose registry has refused, if that is why the deploy failed. */
  findRefused(error: unknown, sent: readonly Login[]): string | undefined;
}

/** Deploys with the logins for the registries of `images`, and asks while one refuses. `deploy` calls `onPulled`. */
export async function withLogins<T>(
  run: Run,
  pulls: Pulls,
  { askForLogin }: DeployContext,
  deploy: (logins: Login[], onPulled: () => void) => Promise<T>,
): Promise<T> {
  const registries = pulls.images.map(registryOf);
  const stored = (await readLogins(run)).filter(({ registry }) => registries.includes(registry));
  let added: Login[] = pulls.login === undefined ? [] : [{ ...pulls.login, registry: registries[0] ?? '' }];
  let accepted: Login[] = [];
  try {
    for (;;) {
      try {
        return await deploy(merged(stored, added), () => (accepted = added));
      } catch (error) {
        const image = pulls.findRefused(error, merged(stored, added));
        if (image === undefined) throw error;
        const registry = registryOf(image);
        const login = await askForLogin?.(registry, image);
        if (login === undefined) throw error;
        added = merged(added, [{ ...login, registry }]);
      }
    }
  } finally {
    // The login is stored even if the release has failed, but not after Destroy Cluster, because nothing would delete it then.
    if (accepted.length > 0 && run.destroyed?.aborted !== true)
      await run.secrets.store(
        registryLoginsSecret(run.clusterId),
        JSON.stringify(merged(await readLogins(run), accepted)),
      );
  }
}
