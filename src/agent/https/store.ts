/** Writes the records of HTTPS, and keeps the certificates in Swarm. */
import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { CertificateRecord, HttpsRecord } from '../cluster/httpsRecords';
import { isUnderstood, readState } from '../cluster/state';
import { Config, create, createRecord, readConfig, update } from '../cluster/recordStore';
import { ignoreMissing, readDocker, removeFromDocker } from '../docker/api';
import { PEM_LABEL } from '../../protocol/https';

const ACCOUNT_NAME = 'deis.https';

/** Short enough for the name of a config. */
export const idOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 40);

const recordName = (domain: string): string => `deis.certificate.${idOf(domain)}`;
const pemName = (id: string): string => `${PEM_LABEL}.${id}`;

export async function storeAccount(account: HttpsRecord): Promise<void> {
  if (!(await createRecord(ACCOUNT_NAME, account)))
    await update(ACCOUNT_NAME, HttpsRecord, (old) => ({ ...old, ...account, onSince: old.onSince ?? account.onSince }));
}

export const storeOff = (): Promise<unknown> =>
  update(ACCOUNT_NAME, HttpsRecord, (old) => ({ ...old, onSince: undefined })).catch(ignoreMissing);

export async function updateCertificate(
  domain: string,
  edit: (record: CertificateRecord) => CertificateRecord,
): Promise<CertificateRecord> {
  const write = () => update(recordName(domain), CertificateRecord, edit);
  const written = await write().catch(ignoreMissing);
  if (written !== undefined) return written;
  await createRecord(recordName(domain), { kind: 'certificate', domain });
  return await write();
}

export const removeCertificateRecord = (domain: string): Promise<void> =>
  removeFromDocker(`/configs/${recordName(domain)}`);

export const storePem = (pem: string): Promise<boolean> => create(pemName(idOf(pem)), { [PEM_LABEL]: '' }, pem);

/** Undefined if it is gone or damaged. `name` is that of its config. */
export async function readPem(id: string, name = pemName(id)): Promise<string | undefined> {
  const config = await readConfig(name).catch(ignoreMissing);
  const pem = v.safeParse(
    v.pipe(v.string(), v.parseJson(), v.string()),
    Buffer.from(config?.Spec.Data ?? '', 'base64').toString(),
  );
  return pem.success && idOf(pem.output) === id ? pem.output : undefined;
}

export async function removeUnusedPems(): Promise<void> {
  const stored = await readDocker(v.array(Config), '/configs', { filters: { label: [PEM_LABEL] } });
  const state = await readState();
  if (!isUnderstood(state)) return;
  const { certificates = [] } = state;
  const used = new Set(certificates.map(({ issued }) => issued && pemName(issued.id)));
  for (const { ID, Spec } of stored) if (!used.has(Spec.Name)) await removeFromDocker(`/configs/${ID}`);
}
