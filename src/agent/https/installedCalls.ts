/** Adds and removes the owner's certificates. */
import { MAX_OWN_CERTIFICATES } from '../../core/defaults/https';
import { dayOf, LOCAL_REFUSES_OWN } from '../../core/model/apps/https';
import { covers, isWildcard } from '../../core/model/apps/wildcards';
import { hasLocalHttps } from '../../core/model/cluster/names';
import { joinNames } from '../../core/model/format';
import type { Input, Result } from '../../protocol';
import type { Agent } from '../apps/agent';
import { noSuchApp } from '../cluster/appRecord';
import { installedName, InstalledRecord } from '../cluster/installedRecord';
import { create, RECORD, update } from '../cluster/recordStore';
import { readState, type State } from '../cluster/state';
import { installedOf, removeAll, removeUnusedInstalled } from '../router/removeInstalled';
import { waitForRouters } from '../router/waitForRouters';
import { readIfPresent } from '../system/files';
import { readBundle } from './bundle';
import { domainsServedBy, installedFor, isNeeded, namesOfApp } from '../router/installed';
import { checkPem } from './ownCertificates';
import { refusal } from './pemBlocks';
import { activeAccount, describeCertificate } from './schedule';
import { idOf, readPem } from './store';

const ROOTS_FILE = '/etc/ssl/certs/ca-certificates.crt';

async function storeInstalled(record: InstalledRecord, pem: string): Promise<void> {
  const name = installedName(record);
  if (!(await create(name, { [RECORD]: JSON.stringify(record) }, pem)))
    await update(name, InstalledRecord, (old) => ({ ...old, addedAt: record.addedAt }));
}

interface Saved {
  readonly record: InstalledRecord;
  readonly pem: string;
}

/** For a backup. One that has just been removed is left out. */
export async function readInstalled(state: State, app: string): Promise<Saved[]> {
  const saved: Saved[] = [];
  for (const record of installedOf(state, app)) {
    const pem = await readPem(record.id, installedName(record));
    if (pem !== undefined) saved.push({ record, pem });
  }
  return saved;
}

/** Call it once the app has its domains. An expired certificate comes back too, and so does its alert. Returns notes. */
export async function restoreInstalled(app: string, saved: readonly Saved[]): Promise<string[]> {
  if (saved.length === 0) return [];
  if (!hasLocalHttps((await readState()).cluster?.domain))
    for (const { record, pem } of saved) await storeInstalled({ ...record, app, id: idOf(pem) }, pem);
  await removeUnusedInstalled(app);
  const kept = installedOf(await readState(), app).map(({ id }) => id);
  return saved.flatMap(({ record: { names, expiresAt }, pem }) => {
    const name = `Your certificate for ${joinNames(names, 3)}`;
    if (!kept.includes(idOf(pem))) return `${name} is not restored, because ${app} can't use it in this cluster.`;
    return expiresAt > Date.now() ? [] : `${name} has expired. Add a new one in App Settings.`;
  });
}

export async function addCertificate(
  agent: Agent,
  { app, pem: text }: Input<'addCertificate'>,
): Promise<Result<'addCertificate'>> {
  const state = await readState();
  const owner = state.apps.find(({ name }) => name === app);
  if (owner === undefined) throw noSuchApp(app);
  if (hasLocalHttps(state.cluster?.domain)) throw refusal(LOCAL_REFUSES_OWN);
  const time = Date.now();
  const all = namesOfApp(state, app);
  const { pem, names, expiresAt, isTrusted } = readBundle(text, (await readIfPresent(ROOTS_FILE)) ?? '', time, all);
  const domains = all.filter((domain) => names.some((name) => covers(name, domain)));
  const [first] = domains;
  if (first === undefined)
    throw refusal(
      `The certificate is for ${joinNames(names)}, but ${app} has ${joinNames(all) || 'no domain'}. Run Add Domain first.`,
    );
  if ((await checkPem(first, pem)) === undefined)
    throw refusal(
      "The routers can't use the certificate. Get one with SHA-256 and a key of at least 2,048 bits for RSA.",
    );
  const id = idOf(pem);
  const others = installedOf(state, app).filter((old) => old.id !== id);
  const hasGap = domains.some((domain) => describeCertificate(state, domain, time).expiresAt === undefined);
  // The clock of the node that has added an earlier one may be ahead.
  const addedAt = Math.max(time, ...others.map((old) => old.addedAt + 1));
  const record = {
    kind: 'installedCertificate' as const,
    app,
    id,
    names,
    addedAt,
    since: hasGap ? time : 0,
    expiresAt,
  };
  const after = { ...state, installed: [...others, record] };
  if (others.filter((old) => isNeeded(after, old)).length >= MAX_OWN_CERTIFICATES)
    throw refusal(`${app} has ${MAX_OWN_CERTIFICATES} certificates of your own, which is the limit. Remove one first.`);
  await storeInstalled(record, pem);
  await removeUnusedInstalled(app);
  const later = domains.filter((domain) => installedFor(after, domain) !== record);
  if (owner.settings?.isPrivate !== true && later.length < domains.length)
    await waitForRouters(agent.peers, app, ({ certificates }) => certificates?.includes(id) === true);
  const kept =
    later.length === 0 ? '' : ` Your earlier certificate for exactly ${joinNames(later)} is served until its own end.`;
  return {
    message: `Installed the certificate for ${joinNames(domains)}. It expires on ${dayOf(expiresAt)}, and the cluster can't renew it.${kept}`,
    warning: isTrusted
      ? undefined
      : 'No public authority has issued the certificate, so browsers reject it unless they have its root.',
  };
}

export async function removeCertificate(
  { peers }: Agent,
  { app, domain, expiresAt }: Input<'removeCertificate'>,
): Promise<Result<'removeCertificate'>> {
  const state = await readState();
  const removed = installedOf(state, app).filter(
    (record) =>
      domain === undefined ||
      (record === installedFor(state, domain) && record.expiresAt === (expiresAt ?? record.expiresAt)),
  );
  if (removed.length === 0)
    return { message: `${app} has no certificate of your own${domain === undefined ? '' : ` for ${domain}`}.` };
  await removeAll(removed);
  await waitForRouters(peers, app, ({ certificates = [] }) => !removed.some(({ id }) => certificates.includes(id)));
  const domains = removed.flatMap((record) => domainsServedBy(state, record));
  const after = { ...state, installed: state.installed?.filter((record) => !removed.includes(record)) };
  const plain = domains.filter(
    (each) => installedFor(after, each) === undefined && (isWildcard(each) || activeAccount(state) === undefined),
  );
  return {
    message: `Removed your certificate for ${joinNames(domains) || app}.`,
    warning:
      plain.length === 0
        ? undefined
        : `The cluster orders no certificate for ${joinNames(plain)}, so visitors get only HTTP there.`,
  };
}
