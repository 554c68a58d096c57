import { mkdir, rm, writeFile } from 'node:fs/promises';
import type { ArchiveInput } from '../../protocol';
import { RUN_FOLDER } from '../system/files';

/** In memory, so that no login reaches the disk. */
export const LOGIN_FOLDER = `${RUN_FOLDER}/docker`;
const FILE = `${LOGIN_FOLDER}/config.json`;

/** Gives the `docker` command logins for private base images, and the node's proxy, while `build` runs. A node runs one build at a time. */
export async function withLoginFile(
  logins: NonNullable<ArchiveInput['logins']>,
  proxy: Readonly<Record<string, string>>,
  build: () => Promise<void>,
): Promise<void> {
  const auths = logins.map(({ registry, username, password }): [string, unknown] => [
    registry === 'docker.io' ? 'https://index.docker.io/v1/' : registry,
    { auth: Buffer.from(`${username}:${password}`).toString('base64') },
  ]);
  // Docker passes these to the steps of a build, and keeps them out of the image.
  const proxies = {
    default: { httpProxy: proxy['HTTP_PROXY'], httpsProxy: proxy['HTTPS_PROXY'], noProxy: proxy['NO_PROXY'] },
  };
  await mkdir(LOGIN_FOLDER, { recursive: true, mode: 0o700 });
  await writeFile(FILE, JSON.stringify({ auths: Object.fromEntries(auths), proxies }), { mode: 0o600 });
  try {
    await build();
  } finally {
    await rm(FILE, { force: true });
  }
}
