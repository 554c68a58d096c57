import type { ClusterStore } from './clusterStore';
import { ClusterError } from '../model/errors';
import { generateHostKey } from '../keys/hostKey';
import { newClusterId } from '../model/names';
import { ownerOf } from '../machines/owner';
import { imagesElsewhere } from '../../platforms/deis/setup/outsideRules';
import { runPreflight, type Preflight } from '../preflight/preflight';
import { withCleanDomain } from '../preflight/specRules';
import { lacksToken } from '../preflight/verdict';
import { convertPrivateKey, generatePrivateKey, type OpenSshReader } from '../keys/privateKey';
import { isBilled, type ClusterSpec } from '../model/cluster';
import type { Account } from '../model/cloud';
import type { OperationContext, OwnKey } from '../model/requests';
import type { Provider } from '../ports/provider';
import type { SecretStore } from '../ports/secrets';
import { newJournal } from '../model/journal';
import { bootstrapHostKeySecret, privateKeySecret } from '../model/secretKeys';

interface ClusterStart {
  readonly deps: { readonly secrets: SecretStore; readonly readOpenSshKey?: OpenSshReader };
  readonly clusterStore: ClusterStore;
  readonly provider: Provider;
  readonly existingNames: readonly string[];
}

/** Runs the preflight, generates the keys and writes the journal. Resolves with the id of the new cluster. */
export async function prepareCluster(
  { deps, clusterStore, provider, existingNames }: ClusterStart,
  wanted: ClusterSpec,
  context: OperationContext,
  ownKey?: OwnKey,
): Promise<string> {
  const spec = withCleanDomain(wanted);
  // Keys are generated while the account is checked.
  const [preflight, privateKey, hostKey] = await Promise.all([
    runPreflight(provider, spec, { existingNames }, context),
    ownKey === undefined ? generatePrivateKey() : convertPrivateKey(ownKey, deps.readOpenSshKey),
    generateHostKey(),
  ]);
  const account = accountFor(preflight, spec);
  context.signal.throwIfAborted();
  const id = newClusterId(spec.prefix);
  await deps.secrets.store(privateKeySecret(id), privateKey);
  await deps.secrets.store(bootstrapHostKeySecret(id), hostKey.privateFile);
  const facts = { ...ownerOf(account), createdAt: provider.clock.now() };
  const images = imagesElsewhere(preflight.survey, spec);
  await clusterStore.create({
    ...newJournal(id, spec, facts),
    ...(Object.keys(images).length === 0 ? {} : { images }),
    bootstrapHostKey: hostKey.publicLine,
  });
  return id;
}

/** The account that will own the droplets. Throws if the preflight found a problem or the account can't be read. */
function accountFor({ survey: { account }, obstacles }: Preflight, spec: ClusterSpec): Account {
  if ('failure' in account && lacksToken(account)) {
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
  if ('failure' in account) {
    throw new ClusterError("Can't read the account. Nothing was created. Try again.", {
      code: 'cloudUnavailable',
      cause: account.failure,
    });
  }
  return account.value;
}
