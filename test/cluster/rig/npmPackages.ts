/** Serves the npm packages that scripts/cluster/frameworks.mjs has downloaded, so that `npm ci` works in a build. */
import { once } from 'node:events';
import { readFile, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { INTERNET } from './stage';

export const NPM_PACKAGES = '/run/rig/root/srv/public/npm';

export async function serveNpmPackages(cache = `${NPM_PACKAGES}/cache`) {
  const server = createServer(({ url = '' }, response) => {
    const parts = /^\/(\w\w)(\w\w)(\w+)\.tgz$/.exec(url)?.slice(1) ?? [];
    readFile(`${cache}/_cacache/content-v2/sha512/${parts.join('/')}`, (error, content) =>
      response.writeHead(error === null ? 200 : 404).end(content),
    );
  });
  await once(server.listen(0, INTERNET), 'listening');
  const origin = `http://${INTERNET}:${(server.address() as AddressInfo).port}`;
  return {
    /** The folder's lock file, with this server as the source of each package. */
    lockOf: (folder: string): string =>
      readFileSync(`${folder}/package-lock.json`, 'utf8').replaceAll(
        /"integrity": "sha512-(.+)"/g,
        (field, hash: string) => `"resolved": "${origin}/${Buffer.from(hash, 'base64').toString('hex')}.tgz", ${field}`,
      ),
    close: () => server.close().closeAllConnections(),
  };
}
