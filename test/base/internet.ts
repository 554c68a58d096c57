import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import type { UserDataInput } from '../../src/platforms/deis/bases/shared/userDataInput';
import { DOCKER, ETCD, FLEET, UNIT_FILES, type SourceFile } from '../../src/platforms/deis/model/sources';
import { platformUnits } from '../../src/platforms/deis/model/platformUnits';
import { INTERNET } from './network';

export const MIRROR = `http://${INTERNET}`;

/** Stands in for a unit file of Deis: a process that fleet places as it places the component. */
function unitText(file: string): string {
  const isGlobal = platformUnits(0).some((unit) => unit.name === file && unit.isGlobal);
  const placement = isGlobal ? 'Global=true' : `Conflicts=${file.replace('.service', '')}@*.service`;
  return `[Unit]\nDescription=${file}\n\n[Service]\nExecStart=/bin/sleep infinity\n\n[X-Fleet]\n${placement}\n`;
}

/** A mirror of everything that nodes load, each file below its host's name. Gives their addresses there and their own sums. */
export async function serveInternet(archives: string): Promise<UserDataInput['sources']> {
  const files = new Map<string, Buffer>();
  const publish = ({ name, url }: SourceFile, content: Buffer): SourceFile => {
    const { host, pathname } = new URL(url);
    files.set(`/${host}${pathname}`, content);
    return { name, url: `${MIRROR}/${host}${pathname}`, sha256: createHash('sha256').update(content).digest('hex') };
  };
  const sources = {
    archives: [DOCKER, ETCD, FLEET].map((file) => publish(file, readFileSync(path.join(archives, `${file.name}.tgz`)))),
    units: UNIT_FILES.map((file) => publish(file, Buffer.from(unitText(file.name)))),
  };
  const server = createServer((request, response) => {
    const content = files.get(request.url ?? '');
    response.writeHead(content === undefined ? 404 : 200);
    response.end(content);
  });
  server.listen(80, INTERNET).unref();
  await once(server, 'listening');
  return sources;
}
