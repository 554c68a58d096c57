/** The first part of an app's restore: all that needs neither its data nor its image. It replaces nothing that the cluster has. */
import type { Bucket } from '../../core/model/backups';
import type { Input, Result } from '../../protocol';
import { CLUSTER_RESTORE_FEATURE, CLUSTER_RESTORE_VERSION } from '../../protocol/clusterRestores';
import type { Agent } from '../apps/agent';
import { addDomain } from '../apps/appCalls';
import { createAppRecord, readApp, readState, storeTrustedProxies, type State } from '../cluster/records';
import { requireAgents } from '../cluster/versions';
import { openRepository } from '../database/backups/backupStreams';
import type { Contents, SavedApp } from '../database/backups/contents';
import { AgentError, hasCode, messageOf } from '../errors';
import { addFolder } from '../folders/changeFolder';
import { hasVolume } from '../folders/contents';
import { addGitKey } from '../git/keys';
import { checkPem } from '../https/ownCertificates';
import { recordOf } from '../https/schedule';
import { idOf, storeAccount, storePem, updateCertificate } from '../https/store';
import { defaultHost, planRoutes } from '../routing/routes';
import type { Stream } from '../stream';
import { domainsOf, findBackup, isUnfinished, readContents, stateOf } from './findApps';

export function savedAppOf({ apps }: Contents, name: string): SavedApp {
  const app = apps.find((each) => each.name === name);
  if (app === undefined) throw new AgentError('notFound', `The backup has no app named ${name}.`);
  return app;
}

export const appExists = (name: string): AgentError =>
  new AgentError('taken', `The cluster already has an app named ${name}, or its data, so it was left as it is.`);

/** A refusal becomes a note, so that the app still comes back. Other errors stop the restore, which can be repeated. */
const noteRefusal = (lead: string, work: Promise<unknown>): Promise<string[]> =>
  work.then(
    () => [],
    (error: unknown) => {
      if (!hasCode(error, 'invalidInput') && !hasCode(error, 'taken')) throw error;
      return [`${lead} ${messageOf(error)}`];
    },
  );

/** The record has its marks from the first write, so an interrupted restore never takes it for the user's own app. */
export async function claimApp(state: State, contents: Contents, app: SavedApp, cluster: string): Promise<void> {
  const { name, scale } = app;
  const hosts = [...app.domains, ...(contents.domain === undefined ? [] : [`${name}.${contents.domain}`])];
  if (stateOf(state, name, cluster) === 'exists') throw appExists(name);
  const owner = state.domains.find(({ domain }) => domain === defaultHost(state, name));
  if (owner !== undefined)
    throw new AgentError('taken', `${owner.domain} belongs to the app ${owner.app}. Remove it there first.`);
  await createAppRecord(name, {
    restore: { cluster, stage: 'data' },
    pause: { scale, hosts, alerts: contents.alerts },
  });
  const record = await readApp(name);
  if (record.restore?.cluster !== cluster || !isUnfinished(record)) throw appExists(name);
}

/** The old account's key needs no new registration, and no certificate is ordered or revoked. */
async function restoreCertificates({ https, certificates }: Contents, app: string): Promise<string[]> {
  const state = await readState();
  if (https !== undefined && state.https === undefined) await storeAccount(https);
  const hosts = planRoutes(state, []).routes.find((route) => route.app === app)?.hosts ?? [];
  const notes = [];
  for (const { record, pem } of certificates) {
    const { domain, issued, hasPlainProxy } = record;
    if (issued === undefined || !hosts.includes(domain) || recordOf(state, domain).issued !== undefined) continue;
    const expiresAt = (await checkPem(domain, pem)) ?? 0;
    if (expiresAt <= Date.now()) {
      notes.push(`The certificate of ${domain} is no longer valid. The cluster orders a new one after the pause.`);
      continue;
    }
    await storePem(pem);
    await updateCertificate(domain, (old) => ({
      ...old,
      hasPlainProxy,
      issued: { ...issued, id: idOf(pem), expiresAt },
    }));
    // The leader may have removed it as unused before the record named it.
    await storePem(pem);
  }
  return notes;
}

async function restoreFolder(agent: Agent, stream: Stream, { name, folder }: SavedApp, backups: Bucket) {
  if (folder === undefined || (await readApp(name)).folder !== undefined) return [];
  const { path, storage: place } = folder;
  const lead = `${name} has no shared folder, so the files that it stores in ${path} are not kept. Run Add Shared Folder.`;
  if (place === 'local' && !(await hasVolume())) return [lead];
  const storage =
    place === 'local' ? { kind: place } : ({ kind: 'bucket', bucket: place === 'backups' ? backups : place } as const);
  const add = (inherit: boolean) => addFolder(agent, stream, { app: name, path, storage, inherit });
  const notes: string[] = [];
  const attach = async (): Promise<void> => {
    if ((await add(false)).existing !== undefined) await add(true);
    else notes.push(`The shared folder of ${name} has no files.`);
  };
  return [...(await noteRefusal(lead, attach())), ...notes];
}

export async function beginAppRestore(
  agent: Agent,
  stream: Stream,
  { bucket, id, app: name, hasHttps }: Input<'beginAppRestore'>,
): Promise<Result<'beginAppRestore'>> {
  // An older agent would run the scheduled jobs during the pause.
  requireAgents(agent, CLUSTER_RESTORE_VERSION, CLUSTER_RESTORE_FEATURE);
  const repository = await openRepository(bucket, stream.signal);
  const backup = await findBackup(repository, id);
  const [contents, state] = [await readContents(repository, backup.id), await readState()];
  const app = savedAppOf(contents, name);
  await claimApp(state, contents, app, backup.cluster);

  const notes: string[] = [];
  for (const domain of domainsOf(state, contents, app))
    notes.push(...(await noteRefusal(`${name} did not get ${domain}.`, addDomain(agent, { app: name, domain }))));
  if (hasHttps) notes.push(...(await restoreCertificates(contents, name)));
  else if (contents.https?.onSince !== undefined)
    notes.push(`The certificates of ${name} are not restored, because this cluster can't serve HTTPS.`);
  for (const { line: key, comment } of contents.gitKeys)
    if (state.git?.keys.some(({ line }) => line === key) !== true) {
      const added = addGitKey(agent, { key, comment, appPort: state.git?.appPort });
      notes.push(...(await noteRefusal('A git key was not restored.', added)));
    }
  if (contents.trustedProxies.length > 0 && (state.cluster?.trustedProxies ?? []).length === 0)
    await storeTrustedProxies(contents.trustedProxies);
  return { notes: [...notes, ...(await restoreFolder(agent, stream, app, bucket))] };
}
