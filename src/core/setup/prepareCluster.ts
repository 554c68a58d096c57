import type { ClusterStore } from '../operations/clusterStore';
import { ClusterError } from '../model/errors';
import { generateHostKey } from '../ssh/keys/firstLogin';
import { LOCAL_DOMAIN, newClusterId } from '../model/cluster/names';
import { ownerOf } from '../provision/owner';
import { runPreflightForSetup, type Known, type Preflight } from '../preflight/preflight';
import { withCleanDomain } from '../preflight/specRules';
import { lacksToken } from '../preflight/verdict';
import { convertPrivateKey, generatePrivateKey, type OpenSshReader } from '../ssh/keys/privateKey';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { OperationContext, OwnKey } from '../model/cluster/requests';
import type { Provider } from '../ports/provider';
import type { SecretStore } from '../ports/host';
import { newJournal } from '../model/cluster/journal';
import { bootstrapHostKeySecret, privateKeySecret } from '../model/cluster/secretKeys';
import { isBilled } from '../model/machines/providers';
import { withServers } from '../servers/checkServers';

interface ClusterStart {
  readonly deps: { readonly secrets: SecretStore; readonly readOpenSshKey?: OpenSshReader };
  readonly clusterStore: ClusterStore;
  readonly provider: Provider;
  readonly known: Known;
}

/** Runs the preflight, generates the keys and writes the journal. Resolves with the id of the new cluster. */
export async function prepareCluster(
  { deps, clusterStore, provider, known }: ClusterStart,
  wanted: ClusterSpec,
  context: OperationContext,
  ownKey?: OwnKey,
): Promise<string> {
  const spec = withCleanDomain(wanted);
  // Keys are generated while the account is checked.
  const [preflight, privateKey, hostKey] = await Promise.all([
    runPreflightForSetup(provider, spec, known, context),
    ownKey === undefined ? generatePrivateKey() : convertPrivateKey(ownKey, deps.readOpenSshKey),
    generateHostKey(),
  ]);
  const owner = ownerFor(preflight, spec) ?? {
    accountUuid: (await provider.computer?.check(0, context.signal))?.id ?? '',
  };
  context.signal.throwIfAborted();
  const id = newClusterId(spec.prefix);
  await deps.secrets.store(privateKeySecret(id), privateKey);
  await deps.secrets.store(bootstrapHostKeySecret(id), hostKey.privateFile);
  const facts = { ...owner, createdAt: provider.clock.now() };
  const images = (preflight.survey && known.platform.planning.downloads?.elsewhere(preflight.survey, spec)) ?? {};
  const journal = newJournal(id, provider.computer === undefined ? spec : { ...spec, domain: LOCAL_DOMAIN }, facts);
  await clusterStore.create({
    ...withServers(journal, preflight.servers?.servers ?? []),
    ...(Object.keys(images).length === 0 ? {} : { images }),
    name: spec.prefix,
    bootstrapHostKey: hostKey.publicLine,
  });
  return id;
}

/** The account that will own the machines, if the provider has accounts. Throws if the preflight found a problem or the account can't be read. */
function ownerFor({ survey, obstacles }: Preflight, spec: ClusterSpec): ReturnType<typeof ownerOf> | undefined {
  const account = survey?.account;
  if (account !== undefined && 'failure' in account && lacksToken(account)) {
    throw account.failure;
  }
  const serious = obstacles.filter(({ isWarning }) => !isWarning);
  if (serious.length > 0) {
    const remedy = serious.find((each) => each.remedy !== undefined)?.remedy;
    throw new ClusterError(serious.map(({ message }) => message).join(' '), {
      code: 'preflightFailed',
      remedy: remedy ?? (isBilled(spec) ? 'tryPractice' : 'showLog'),
    });
  }
  if (account === undefined) return undefined;
  if ('failure' in account) {
    throw new ClusterError("Can't read the account. Nothing was created. Try again.", {
      code: 'cloudUnavailable',
      cause: account.failure,
    });
  }
  return ownerOf(account.value);
}
