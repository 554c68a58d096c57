/**
 * Makes APP.internal known in the containers of apps. The names are in each container's /etc/hosts, so they work while the agent is down,
 * and all other names go to the resolver as before. Docker's runtime adds them before a process starts (`limitFiles.ts`).
 */
import { appendFile, open } from 'node:fs/promises';
import { INTERNAL_ROUTER } from '../../protocol/router';
import { inspectContainer, INTERNAL_HOSTS } from '../docker/containers';
import { readIfPresent, replaceFile } from '../system/files';
import { reportIfUnexpected } from '../system/unexpected';

/** An app can write to its own file, so only its beginning is read. */
const MAX_BYTES = 2 ** 20;

const lineOf = (host: string): string => `${INTERNAL_ROUTER.forApps} ${host}\n`;

/** It only appends, so a reader never finds the file empty. The router answers the name of a destroyed app with 404. */
export async function addNames(file: string, hosts: readonly string[]): Promise<void> {
  const handle = await open(file);
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(MAX_BYTES)).finally(() => handle.close());
  const text = buffer.toString('latin1', 0, bytesRead);
  const present = new Set(text.split(/^/m));
  const missing = hosts.map(lineOf).filter((line) => !present.has(line));
  if (missing.length > 0) await appendFile(file, (text.endsWith('\n') ? '' : '\n') + missing.join(''));
}

export class InternalNames {
  #written: string | undefined;
  /** The containers that have all names of `#written`. */
  #current = new Set<string>();

  /** `ids` are those of this node's processes. */
  async run(hosts: readonly string[], ids: readonly string[]): Promise<void> {
    const text = hosts.map(lineOf).join('');
    if (text !== this.#written) {
      if (text !== (await readIfPresent(INTERNAL_HOSTS))) await replaceFile(INTERNAL_HOSTS, text);
      this.#written = text;
      this.#current.clear();
    }
    const before = this.#current;
    this.#current = new Set(ids.filter((id) => before.has(id)));
    const addTo = async (id: string): Promise<void> => {
      const file = (await inspectContainer(id))?.HostsPath;
      if (file !== undefined) await addNames(file, hosts);
      this.#current.add(id);
    };
    // A container that is busy or just ending must not hold up the others. It is tried again in the next round.
    for (const id of ids) if (!before.has(id)) await addTo(id).catch(reportIfUnexpected);
  }
}
