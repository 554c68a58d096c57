import { X509Certificate } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import type { ClusterView } from '../cluster/clusterView';
import { installedName } from '../cluster/installedRecord';
import type { State } from '../cluster/state';
import { certificateCheck } from '../router/haproxyConfig';
import type { ServedCertificate, Tls } from '../router/routes';
import { readIfPresent, replaceFile, RUN_FOLDER, STATE_FOLDER, listFolder } from '../system/files';
import { runProgram } from '../system/program';
import { Changes, log, SECOND } from '../system/timing';
import { installedFor, isEnding, namesOfApp } from '../router/installed';
import { activeAccount, heldFor, recordOf } from './schedule';
import { idOf, readPem } from './store';
import { placeholderFor, writePlaceholder } from './placeholder';
import { reportIfUnexpected } from '../system/unexpected';

/** These copies let the node start without quorum. */
const SAVED = `${STATE_FOLDER}/certificates`;
/** For HAProxy. It is in memory, so a full disk does not stop a renewal. */
const SERVED = `${RUN_FOLDER}/certificates`;
/** A redirect may lead to another router, which must have the certificate by then. */
const SPREAD_MS = 5 * SECOND;

const fileIn = (folder: string, domain: string): string => `${folder}/${idOf(domain)}.pem`;

/** When the certificate expires. Undefined if it is not this domain's, or would make HAProxy refuse its configuration. */
export async function checkPem(domain: string, pem: string): Promise<number | undefined> {
  let leaf: X509Certificate;
  try {
    leaf = new X509Certificate(pem);
  } catch (error) {
    reportIfUnexpected(error);
    return undefined;
  }
  if (leaf.checkHost(domain) === undefined) return undefined;
  const folder = await mkdtemp(`${RUN_FOLDER}/check-`);
  try {
    await replaceFile(`${folder}/new.pem`, pem, 0o600);
    await replaceFile(`${folder}/check.cfg`, certificateCheck(`${folder}/new.pem`));
    const code = await runProgram(['haproxy', '-c', '-f', `${folder}/check.cfg`]);
    if (code > 1) throw new Error(`HAProxy's check of a certificate ended with code ${code}.`);
    return code === 0 ? Date.parse(leaf.validTo) : undefined;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function ensureFile(file: string, pem: string): Promise<void> {
  if ((await readIfPresent(file)) !== pem) await replaceFile(file, pem, 0o600);
}

async function removeOthers(folder: string, domains: readonly string[]): Promise<void> {
  const kept = new Set(domains.map((domain) => fileIn(folder, domain)));
  for (const name of await listFolder(folder))
    if (!kept.has(`${folder}/${name}`)) await rm(`${folder}/${name}`, { force: true });
}

interface Wanted {
  readonly id: string;
  /** The name of the config that has it, if the owner has installed it. */
  readonly config?: string;
  /** Since when the domain has been served with certificates. */
  readonly since: number;
}

/** The owner's certificate comes first. */
function findWanted(state: State, domain: string): Wanted | undefined {
  const own = installedFor(state, domain);
  const { issued } = recordOf(state, domain);
  const onSince = activeAccount(state)?.onSince;
  const ordered = issued && { id: issued.id, since: Math.max(issued.since, onSince ?? 0) };
  if (own === undefined || (ordered !== undefined && onSince !== undefined && isEnding(own))) return ordered;
  return { id: own.id, config: installedName(own), since: own.since };
}

/** This node's copies of the certificates. A copy is replaced only by one that has passed the check. */
export class OwnCertificates {
  readonly hints = new Changes();
  /** The ids of certificates that are gone from Swarm, or broken. */
  readonly lost = new Set<string>();
  readonly #held = new Map<string, { readonly id: string; readonly pem: string; readonly expiresAt: number }>();
  readonly #view: ClusterView;
  readonly #onChange: () => void;
  #hasPlaceholder = false;

  constructor(view: ClusterView, onChange: () => void) {
    this.#view = view;
    this.#onChange = onChange;
  }

  /** What the router serves for these hosts and wildcards. While HTTPS is off, those are only the owner's certificates. */
  plan(hosts: readonly string[]): Tls | undefined {
    const { state } = this.#view.known;
    const account = activeAccount(state);
    const certificates = hosts.flatMap((host): ServedCertificate[] => {
      const held = this.#held.get(host);
      const wanted = findWanted(state, host);
      if (account === undefined && wanted?.config === undefined) return [];
      const { needsPlaceholder, hasPlainProxy = false } = recordOf(state, host);
      if (held === undefined || wanted === undefined || held.expiresAt <= Date.now())
        return needsPlaceholder === true && this.#hasPlaceholder ? [placeholderFor(host)] : [];
      const redirectFrom = heldFor(state, host) === undefined ? wanted.since + SPREAD_MS : held.expiresAt;
      return [
        {
          host,
          id: held.id,
          file: fileIn(SERVED, host),
          redirectFrom,
          expiresAt: held.expiresAt,
          ...(hasPlainProxy && { hasPlainProxy }),
        },
      ];
    });
    return account === undefined && certificates.length === 0
      ? undefined
      : { thumbprint: account?.thumbprint, certificates };
  }

  /** `inUse`: the hosts whose files the running router's configuration names. Undefined: not known yet. */
  async sync(inUse: () => readonly string[] | undefined): Promise<void> {
    const { state } = this.#view.known;
    const { certificates = [], installed = [] } = state;
    const named = [
      ...certificates.map(({ domain }) => domain),
      ...installed.flatMap(({ app }) => namesOfApp(state, app)),
    ];
    const wanted = [...new Set(named)].flatMap((domain) => {
      const found = findWanted(state, domain);
      return found === undefined ? [] : { ...found, domain };
    });
    const domains = wanted.map(({ domain }) => domain);
    for (const domain of this.#held.keys()) if (!domains.includes(domain)) this.#held.delete(domain);
    for (const { domain, id, config } of wanted) {
      if (this.#held.get(domain)?.id !== id && !this.lost.has(id)) await this.#fetch(domain, id, config);
      const pem = this.#held.get(domain)?.pem;
      if (pem === undefined) continue;
      await ensureFile(fileIn(SERVED, domain), pem);
      await ensureFile(fileIn(SAVED, domain), pem).catch(reportIfUnexpected);
    }
    await removeOthers(SAVED, domains);
    const hosts = inUse();
    if (hosts !== undefined) await removeOthers(SERVED, [...domains, ...hosts]);
    await this.#ensurePlaceholder();
  }

  async #ensurePlaceholder(): Promise<void> {
    const { certificates = [] } = this.#view.known.state;
    if (this.#hasPlaceholder || !certificates.some(({ needsPlaceholder }) => needsPlaceholder)) return;
    await writePlaceholder();
    this.#hasPlaceholder = true;
    this.#onChange();
  }

  async #fetch(domain: string, id: string, config: string | undefined): Promise<void> {
    // An earlier certificate is better than none.
    const saved = this.#held.has(domain) ? undefined : await readIfPresent(fileIn(SAVED, domain));
    if (saved !== undefined && (await this.#take(domain, saved)) && idOf(saved) === id) return;
    if (!this.#view.hasQuorum) return;
    const pem = await readPem(id, config);
    if (pem !== undefined && (await this.#take(domain, pem))) return;
    // The owner has just removed it, and may add it again.
    if (pem === undefined && config !== undefined) return;
    log(`The stored certificate of ${domain} is missing or damaged.`);
    this.lost.add(id);
  }

  async #take(domain: string, pem: string): Promise<boolean> {
    const expiresAt = await checkPem(domain, pem);
    if (expiresAt === undefined) return false;
    await ensureFile(fileIn(SERVED, domain), pem);
    this.#held.set(domain, { id: idOf(pem), pem, expiresAt });
    this.#onChange();
    return true;
  }
}
