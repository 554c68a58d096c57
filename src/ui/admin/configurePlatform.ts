import type { PlatformChanges } from '../../core/admin/platformConfig';
import type { Operator } from '../../core/operator';
import type { Arguments } from '../arguments';
import { canBeChanged } from '../calls/nodes';
import type { Command } from '../calls/services';
import { askForPlatform } from '../setup/askForPlatform';
import { readKeyFile } from '../setup/askForKeyFile';
import { readDns, type DnsManager } from '../setup/readSpec';
import { tellNextStep } from '../setup/nextStep';
import { describeLeftRecords } from '../dns/leftRecords';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';
import type { ProviderName } from '../../core/model/machines/providers';

/** Changes domain and SSH key of the platform. The current values are preselected. */
export const configurePlatform: Command = async ({ operator }, call) => {
  const read = call.by === 'apiCaller' ? await readChanges(call.args) : undefined;
  const question = "Which cluster's platform do you want to configure?";
  const found = await resolveTarget(operator, call, { question, cluster: canBeChanged });
  if (found === undefined) return;
  const { id, name } = found.cluster;
  const core = await operator.get();
  const given = read && (await withZone(core, found.cluster.provider, read));
  const changes =
    given ??
    (await askForPlatform(
      core,
      found.cluster,
      await withProgress(`Reading the configuration of ${name}`, ({ signal }) => core.platformConfig.read(id, signal)),
    ));
  if (changes === undefined) return;
  await withProgress(
    `Configuring the platform of ${name}`,
    (context) => core.platformConfig.change(id, changes, context),
    'configure',
  );
  if (call.by === 'user')
    void tellNextStep(operator.find(id), `Platform of ${name} configured.${describeLeftRecords(core.dns, id)}`);
};

/** Finds the domain of the account in which the DNS records belong. */
async function withZone(
  core: Operator,
  provider: ProviderName,
  { dns, ...changes }: PlatformChanges & { readonly dns: DnsManager | undefined },
): Promise<PlatformChanges> {
  if (dns === undefined || changes.domain === undefined) return changes;
  return { ...changes, dnsZone: dns === 'own' ? null : await core.dns.zoneOf(provider, changes.domain) };
}

/** Without `domain` and `key`, only missing values are set. */
async function readChanges(args: Arguments): Promise<PlatformChanges & { readonly dns: DnsManager | undefined }> {
  args.allow('cluster', 'domain', 'dns', 'reservedIp', 'key', 'keyFile', 'passphrase', 'confirmed');
  const dns = readDns(args);
  const domain = {
    dns,
    ...(args.has('reservedIp') && { reservedIp: args.boolean('reservedIp', false) }),
    ...(args.has('domain') ? { domain: args.string('domain') } : {}),
  };
  if (args.has('keyFile')) {
    const privateKey = await readKeyFile(args.string('keyFile'));
    const passphrase = args.value('passphrase');
    return { ...domain, key: { privateKey, ...(typeof passphrase === 'string' ? { passphrase } : {}) } };
  }
  const key = args.oneOf('key', ['present', 'cluster'], 'present');
  return { ...domain, ...(key === 'cluster' ? { key } : {}) };
}
