import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import * as v from 'valibot';
import { pausedHosts } from '../apps/releases/pause';
import type { ClusterView } from '../cluster/clusterView';
import type { CertificateRecord, HttpsRecord } from '../cluster/httpsRecords';
import { askPeer, type Peers } from '../cluster/peers';
import { isUnderstood, readState } from '../cluster/state';
import { patiently } from '../docker/api';
import { messageOf } from '../errors';
import { allHosts } from '../router/routes';
import { readJson } from '../system/http';
import { log, MINUTE, now, SECOND } from '../system/timing';
import { findHolders } from './heldRedirects';
import { checkPem, type OwnCertificates } from './ownCertificates';
import { findReach, findsPlainProxy, mayLackCertificate, Reach, reachProblem, withIpv6Advice } from './reach';
import {
  activeAccount,
  canBeCertified,
  isForgettable,
  isKept,
  nextOrderAt,
  ORDER_MS,
  ordersDespiteCheck,
  recordOf,
  renewalTime,
  triesAt,
} from './schedule';
import { idOf, removeCertificateRecord, removeUnusedPems, storePem, updateCertificate } from './store';
import { AcmeFailure, order } from './uacme';
import { fallBackTo } from '../system/unexpected';

const AT_ONCE = 4;
/** A deploy waits somewhat longer than this for a new app's certificate. */
const LATE_MS = 20 * SECOND;
/** The bounds of the exponential backoff between checks of a domain. */
const CHECK_PAUSE_MS = { first: 2 * SECOND, last: MINUTE };

interface Parts {
  readonly address: string;
  readonly view: ClusterView;
  readonly peers: Peers;
  readonly certificates: OwnCertificates;
}

interface Check {
  readonly reach: Reach;
  /** Undefined if the domain leads to the cluster. */
  readonly unresolved: string | undefined;
}

/** The leader's work for HTTPS: it orders, renews and removes certificates. All that the next leader must know is in the records. */
export class Issuer {
  readonly #parts: Parts;
  readonly #busy = new Set<string>();
  /** The last check of each domain that is due for a certificate. */
  readonly #checks = new Map<string, { readonly at: number; readonly pauseMs: number }>();
  /** A certificate is stored before its record names it, and must not be removed in between. */
  readonly #writes = pLimit(1);

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async run(): Promise<void> {
    const { view } = this.#parts;
    if (!view.isLeader) return;
    const { state } = view.known;
    const account = activeAccount(state);
    const hosts = allHosts(state);
    for (const record of state.certificates ?? []) {
      if (hosts.includes(record.domain)) await this.#tend(record);
      else await this.#remove(record);
    }
    const paused = pausedHosts(state);
    const due = hosts.filter(
      (host) =>
        account &&
        canBeCertified(host) &&
        !paused.includes(host) &&
        nextOrderAt(recordOf(state, host), account) <= Date.now(),
    );
    for (const domain of this.#checks.keys()) if (!due.includes(domain)) this.#checks.delete(domain);
    if (account === undefined) return;
    const checkedAt = (domain: string): number => this.#checks.get(domain)?.at ?? 0;
    for (const domain of due.sort((a, b) => checkedAt(a) - checkedAt(b))) {
      const last = this.#checks.get(domain);
      if (this.#busy.size >= AT_ONCE || this.#busy.has(domain) || (last && now() < last.at + last.pauseMs)) continue;
      this.#checks.set(domain, {
        at: now(),
        pauseMs: last ? Math.min(2 * last.pauseMs, CHECK_PAUSE_MS.last) : CHECK_PAUSE_MS.first,
      });
      this.#busy.add(domain);
      void this.#certify(recordOf(state, domain), account)
        .catch((error: unknown) => log(`https: ${domain}: ${messageOf(error)}`))
        .finally(() => this.#busy.delete(domain));
    }
  }

  async #tend({ domain, issued, unusedSince }: CertificateRecord): Promise<void> {
    const { view, certificates } = this.#parts;
    const editIssued = (changes: Partial<typeof issued>) =>
      updateCertificate(domain, (old) =>
        old.issued !== undefined && old.issued.id === issued?.id
          ? { ...old, issued: { ...old.issued, ...changes } }
          : old,
      );
    if (unusedSince !== undefined) await updateCertificate(domain, (old) => ({ ...old, unusedSince: undefined }));
    if (issued !== undefined && issued.renewAt > 0 && certificates.lost.has(issued.id))
      await editIssued({ renewAt: 0 });
    if (issued?.heldFor === undefined) return;
    // The view may name a release that has just been removed.
    const heldFor = await findHolders(view.known.state, domain, true).catch(fallBackTo(issued.heldFor));
    if (!isDeepStrictEqual(heldFor, issued.heldFor)) await editIssued({ heldFor });
  }

  async #remove(record: CertificateRecord): Promise<void> {
    const { domain, issued, unusedSince } = record;
    const isForgotten = isForgettable(record, Date.now());
    if (this.#busy.has(domain) || (issued === undefined && !isForgotten)) return;
    if (isKept(record, Date.now())) {
      if (unusedSince === undefined) await updateCertificate(domain, (old) => ({ ...old, unusedSince: Date.now() }));
      return;
    }
    // The view may be some seconds old.
    const state = await readState();
    if (!isUnderstood(state) || allHosts(state).includes(domain)) return;
    if (isForgotten) await removeCertificateRecord(domain);
    else await updateCertificate(domain, (old) => ({ ...old, issued: undefined }));
    await this.#writes(removeUnusedPems);
  }

  async #certify(known: CertificateRecord, account: HttpsRecord): Promise<void> {
    const { domain } = known;
    const begunAt = Date.now();
    const { reach, unresolved } = await this.#check(known, account);
    if (unresolved !== undefined) {
      const needsPlaceholder = mayLackCertificate(reach) || known.needsPlaceholder;
      if (unresolved !== known.unresolved || needsPlaceholder !== known.needsPlaceholder)
        await updateCertificate(domain, (old) => ({ ...old, unresolved, needsPlaceholder }));
      if (!ordersDespiteCheck(known, account, Date.now())) return;
    }
    const { directory } = account;
    const lastAt = Date.now();
    const { tries } = await updateCertificate(domain, (old) => {
      if (nextOrderAt(old, account) > lastAt) return old;
      const { count = 0, putOff } = triesAt(old, account) ?? {};
      return {
        ...old,
        unresolved,
        hasPlainProxy: findsPlainProxy(old, reach, lastAt),
        tries: { count: count + 1, putOff, lastAt, directory },
      };
    });
    if (tries?.lastAt !== lastAt) return;
    try {
      const pem = await order(account, domain, ORDER_MS);
      const wasDelayed = known.tries !== undefined || known.unresolved !== undefined;
      await this.#store(domain, directory, pem, wasDelayed || Date.now() - begunAt > LATE_MS);
      log(`Got a certificate for ${domain}.`);
    } catch (error) {
      const { message, isRefused, notBefore } =
        error instanceof AcmeFailure ? error : new AcmeFailure(messageOf(error));
      const explained = isRefused && notBefore === undefined ? withIpv6Advice(message, reach) : message;
      // The pause begins at the failure.
      const putOff = (tries.putOff ?? 0) + Number(notBefore !== undefined);
      const failed = { ...tries, lastAt: Date.now(), error: explained, putOff, notBefore };
      await patiently(() =>
        updateCertificate(domain, (old) => (old.tries?.lastAt === lastAt ? { ...old, tries: failed } : old)),
      );
      throw error;
    }
  }

  /** A node may not reach its own public address, or have the name in its hosts file. So a second node is asked too. */
  async #check({ domain, issued }: CertificateRecord, account: HttpsRecord): Promise<Check> {
    const { address, view, peers } = this.#parts;
    const facts = { deadNodes: view.known.members.length - peers.living.length, isRenewal: issued !== undefined };
    const judge = (reach: Reach): Check => ({ reach, unresolved: reachProblem(domain, reach, facts) });
    const own = judge(await findReach(domain, account));
    const other = peers.living.find((peer) => peer !== address);
    if (own.unresolved === undefined || other === undefined) return own;
    const headers = { authorization: view.known.state.cluster?.secret ?? '' };
    return await askPeer(other, '/reach', { domain }, { headers, idleMs: 15 * SECOND })
      .then(async (reply) => judge(v.parse(Reach, await readJson(reply))))
      .catch(fallBackTo(own));
  }

  async #store(domain: string, directory: string, pem: string, isLate: boolean): Promise<void> {
    const expiresAt = await checkPem(domain, pem);
    const time = Date.now();
    if (expiresAt === undefined) throw new AcmeFailure("The routers can't use the certificate that was issued.", true);
    if (expiresAt <= time) throw new AcmeFailure("The new certificate has already expired. Check the nodes' clocks.");
    const issued = { id: idOf(pem), directory, expiresAt, renewAt: renewalTime(time, expiresAt) };
    await this.#writes(async () => {
      await patiently(async () => {
        await storePem(pem);
        // After a failure, the leader's next round looks again.
        const holders = await findHolders(await readState(), domain, isLate).catch(fallBackTo([]));
        await updateCertificate(domain, (old) => {
          const since = old.issued !== undefined && old.issued.expiresAt > time ? old.issued.since : time;
          return {
            ...old,
            tries: undefined,
            unresolved: undefined,
            needsPlaceholder: undefined,
            issued: { ...issued, since, heldFor: old.issued === undefined ? holders : old.issued.heldFor },
          };
        });
      });
      await removeUnusedPems();
    });
  }
}
