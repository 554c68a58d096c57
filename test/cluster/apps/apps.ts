import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import type { Deployed } from '../../../src/core/deploy/deployOperations';
import type { DeployContext, DeploySource } from '../../../src/core/ports/apps';
import { stage } from '../rig/stage';
import { context, type OpenCluster } from '../rig/window';

export type DockerSource = Extract<DeploySource, { kind: 'docker' }>;

export function folderOf(files: Readonly<Record<string, string>>): DockerSource {
  const folder = mkdtempSync(path.join(stage.folder, 'app-'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), content);
  }
  return { kind: 'docker', folder };
}

/** A static page. `first` runs in each process before it listens. */
export const siteOf = (page: string, { first = 'true', build = 'true' } = {}): DockerSource =>
  folderOf({
    'index.html': page,
    Dockerfile: `FROM busybox\nCOPY index.html /www/\nRUN ${build}\nEXPOSE 8080\nCMD ${first}; exec httpd -f -p 8080 -h /www\n`,
  });

export const deploy = (
  { operator, id }: Pick<OpenCluster, 'operator' | 'id'>,
  app: string,
  source: DeploySource,
  changes: Partial<DeployContext> = {},
): Promise<Deployed> => operator.deploys.deploy(id, app, source, { ...context, write: () => undefined, ...changes });

/** Status and body, as a browser gets them: it takes every name below localhost for this computer. */
export function visit(address: string, host = new URL(address).host, method = 'GET'): Promise<string> {
  const { port, pathname, username, password } = new URL(address);
  const auth = username === '' ? undefined : `${username}:${password}`;
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port, method, path: pathname, headers: { host }, auth, agent: false };
    get({ ...options, signal: AbortSignal.timeout(30_000) }, (reply) => {
      text(reply).then((body) => resolve(`${reply.statusCode} ${body}`), reject);
    }).on('error', reject);
  });
}

export async function destroyApps({ operator, id }: OpenCluster, ...names: string[]): Promise<void> {
  try {
    const apps = (await operator.apps.list(id, context.signal)).filter((app) => names.includes(app.id));
    await Promise.all(apps.map((app) => operator.apps.destroy(id, app.id, context)));
  } finally {
    operator.dispose();
  }
}
