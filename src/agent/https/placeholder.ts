/** A self-signed certificate, with which a proxy can pass the authority's challenge on over HTTPS. No visitor is redirected to it. */
import { mkdtemp, rm, readFile } from 'node:fs/promises';
import type { ServedCertificate } from '../router/routes';
import { replaceFile, RUN_FOLDER } from '../system/files';
import { mustRun } from '../system/program';

const FILE = `${RUN_FOLDER}/placeholder.pem`;
/** The package ca-certificates depends on openssl. */
const CREATE =
  'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 3650 -subj /CN=placeholder.invalid';

export const placeholderFor = (host: string): ServedCertificate => ({
  host,
  id: 'placeholder',
  file: FILE,
  redirectFrom: 0,
  expiresAt: 0,
});

export async function writePlaceholder(): Promise<void> {
  const folder = await mkdtemp(`${RUN_FOLDER}/placeholder-`);
  try {
    const certificate = `${folder}/cert.pem`;
    const key = `${folder}/key.pem`;
    await mustRun([...CREATE.split(' '), '-out', certificate, '-keyout', key]);
    await replaceFile(FILE, (await readFile(certificate, 'utf8')) + (await readFile(key, 'utf8')), 0o600);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
