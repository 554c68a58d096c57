import * as v from 'valibot';
import { registryLoginsSecret } from '../../../core/model/secretKeys';
import { parseReply } from '../../../core/parse/reply';
import type { DeployContext, RegistryLogin } from '../../../core/ports/deployer';
import type { Run } from '../../../core/ports/step';
import { failedWith } from '../client';

const schema = v.array(v.object({ registry: v.string(), username: v.string(), password: v.string() }));

/** As Docker reads a name: its first part is a registry if it looks like a host. */
export function registryOf(image: string): string {
  const [, first = ''] = /^([^/]+)\//.exec(image) ?? [];
  const isHost = /[.:A-Z]/.test(first) || first === 'localhost';
  return isHost && first !== 'index.docker.io' ? first.toLowerCase() : 'docker.io';
}

async function readLogins({ secrets, clusterId }: Run): Promise<v.InferOutput<typeof schema>> {
  return parseReply(schema, (await secrets.get(registryLoginsSecret(clusterId))) ?? '[]', 'the stored logins');
}

/** Deploys an image with the given login or the stored one, and asks while its registry refuses. `deploy` calls `onPulled`. */
export async function withLogin<T>(
  run: Run,
  { image, login: given }: { readonly image: string; readonly login?: RegistryLogin },
  { askForLogin }: DeployContext,
  deploy: (login: RegistryLogin | undefined, onPulled: () => void) => Promise<T>,
): Promise<T> {
  const registry = registryOf(image);
  const stored = (await readLogins(run)).find((one) => one.registry === registry);
  let login: RegistryLogin | undefined = given ?? stored;
  let accepted: RegistryLogin | undefined;
  try {
    for (;;) {
      try {
        return await deploy(login, () => (accepted = login));
      } catch (error) {
        if (!failedWith(error, 'loginRejected')) throw error;
        login = await askForLogin?.(registry, image);
        if (login === undefined) throw error;
      }
    }
  } finally {
    // Also if the release has failed. After Destroy Cluster, nothing would delete it.
    if (accepted !== undefined && accepted !== stored && run.destroyed?.aborted !== true) {
      const others = (await readLogins(run)).filter((one) => one.registry !== registry);
      await run.secrets.store(
        registryLoginsSecret(run.clusterId),
        JSON.stringify([...others, { ...accepted, registry }]),
      );
    }
  }
}
