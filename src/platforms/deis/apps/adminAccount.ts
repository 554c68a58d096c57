import * as v from 'valibot';
import { ClusterError } from '../../../core/model/errors';
import { parseReply } from '../../../core/parse/reply';
import type { SecretStore } from '../../../core/ports/host';
import type { OpenJournal } from '../../../core/ports/step';
import { adminSecret } from '../../../core/model/cluster/secretKeys';

const schema = v.object({ username: v.string(), password: v.string(), token: v.optional(v.string()) });

/** The administrator of a platform, as this computer knows it. `token` is the last login. */
export type AdminAccount = v.InferOutput<typeof schema>;

interface Owner {
  readonly clusterId: string;
  readonly secrets: SecretStore;
  readonly journal?: OpenJournal;
}

export async function readAdminAccount({ clusterId, secrets }: Owner): Promise<AdminAccount | undefined> {
  const stored = await secrets.get(adminSecret(clusterId));
  return stored === undefined ? undefined : parseReply(schema, stored, 'the stored administrator');
}

/** @throws ClusterError loginRejected if this computer does not know the administrator */
export async function requireAdminAccount(owner: Owner): Promise<AdminAccount> {
  const account = await readAdminAccount(owner);
  if (account !== undefined) return account;
  const { spec, admin } = owner.journal?.data ?? {};
  if (spec?.stepByStep === true && admin !== 'settled') {
    throw new ClusterError('No administrator is registered yet. Run Open Router Ports, which registers one.', {
      code: 'loginRejected',
      remedy: 'openRouterPorts',
    });
  }
  throw new ClusterError(
    'The administrator of this platform is not known on this computer. Run Log In as Administrator.',
    { code: 'loginRejected', remedy: 'logIn' },
  );
}

export async function storeAdminAccount({ clusterId, secrets }: Owner, account: AdminAccount): Promise<void> {
  await secrets.store(adminSecret(clusterId), JSON.stringify(account));
}

export async function forgetAdminAccount({ clusterId, secrets }: Owner): Promise<void> {
  await secrets.delete(adminSecret(clusterId));
}
