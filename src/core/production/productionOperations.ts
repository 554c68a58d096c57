import type { DnsOperations } from '../dns/dnsOperations';
import type { DrillOperations } from '../drill/drillOperations';
import type { DrillReport } from '../drill/drillReport';
import type { AccessOperations } from '../access/access';
import { productionOf, type ProductionChange, type ProductionNotes } from '../model/cluster/production';
import type { OperationContext } from '../model/cluster/requests';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { OperatorParts } from '../operations/operatorParts';
import type { Disposable } from '../ports/host';
import { ClusterPoller } from '../watch/clusterPoller';
import { realTime, type UserTime } from '../watch/pollInterval';
import { judgeDns } from './lines';

const DNS_INTERVAL_MS = 5 * 60_000;
const NOTE_MS = 20_000;

/** Keeps the row "Ready for production" true. */
export interface ProductionOperations extends Disposable {
  /** Checks the DNS records again and again, until the handle is disposed. */
  watch(): Disposable;
  change(clusterId: string, change: ProductionChange, context: Pick<OperationContext, 'signal'>): Promise<void>;
  /** Call it when an access file has been saved. Never rejects. */
  noteAccess(clusterId: string): Promise<void>;
}

/** The operations whose results the cluster remembers. */
interface Noted {
  readonly dns: DnsOperations;
  readonly drills: DrillOperations;
  readonly access: AccessOperations;
}

/** A gap for visitors is no failure: it depends on DNS and the reserved IP, which have lines of their own. */
const hasPassed = ({ livingRouters, notBack, database }: DrillReport): boolean =>
  livingRouters.recoveredAfterSeconds !== null &&
  notBack.length === 0 &&
  (database === undefined || database.rowsLost === 0);

/** Adds the operations for the row, and makes the given ones store their results in the cluster. */
export function withProduction(
  { deps, runner }: Pick<OperatorParts, 'deps' | 'runner'>,
  { dns, drills, access }: Noted,
  time: UserTime = realTime,
): Noted & { readonly production: ProductionOperations } {
  const find = (clusterId: string) => deps.observer.snapshots().find(({ id }) => id === clusterId);

  const change: ProductionOperations['change'] = async (id, changes, context) => {
    await runner.use(id, 'production', context, (production, run) => production.change(run, changes));
    await deps.observer.refresh(id);
  };

  /** The work itself has succeeded, so a note that can't be stored only leaves its line open. */
  async function note(id: string, notesOf: (cluster: ClusterSnapshot) => ProductionNotes | undefined): Promise<void> {
    const cluster = find(id);
    const notes = cluster && productionOf(cluster) && notesOf(cluster);
    if (notes === undefined) return;
    await change(id, { notes }, { signal: AbortSignal.timeout(NOTE_MS) }).catch((error: unknown) =>
      deps.log.warn(`${id}: can't update the list "Ready for production": ${String(error)}`),
    );
  }

  const noteAccess = (id: string): Promise<void> =>
    note(id, ({ nodes }) => ({ accessNodes: nodes.map(({ instanceId }) => instanceId) }));

  const checkDns: DnsOperations['check'] = async (id, signal) => {
    const report = await dns.check(id, signal);
    await note(id, (cluster) => {
      const verdict = judgeDns(cluster, report);
      const dnsDomain = verdict === 'done' ? report.domain : '';
      return verdict === 'noDomain' || dnsDomain === cluster.production?.dnsDomain ? undefined : { dnsDomain };
    });
    return report;
  };

  /** Resolvers remember that a name is missing. So records that the user may still have to create are looked up only on request. */
  function markOf(cluster: ClusterSnapshot): string | undefined {
    const { id, domain, state, reservedIp } = cluster;
    const status = productionOf(cluster);
    if (status === undefined || state !== 'healthy' || status.dismissed.includes('dns')) return undefined;
    const isExpected =
      dns.choiceOf(id)?.kind === 'managed' || status.dnsDomain === domain || dns.lastCheck(id)?.domain === domain;
    return isExpected && judgeDns(cluster, undefined) !== 'noDomain'
      ? [domain, reservedIp?.movesByItself].join()
      : undefined;
  }

  const poller = new ClusterPoller({
    clusters: () => deps.observer.snapshots(),
    time,
    intervalMs: DNS_INTERVAL_MS,
    markOf,
    async read({ id }, signal) {
      await checkDns(id, signal).catch((error: unknown) => deps.log.debug(`${id}: can't check DNS: ${String(error)}`));
    },
    forget: () => undefined,
  });
  const subscription = deps.observer.onDidChange(() => poller.noticeChange());

  return {
    production: {
      change,
      noteAccess,
      watch: () => poller.watch(),
      dispose() {
        subscription.dispose();
        poller.dispose();
      },
    },
    dns: { ...dns, check: checkDns },
    drills: {
      ...drills,
      async run(id, request, context) {
        const report = await drills.run(id, request, context);
        await note(id, () => ({ drill: { at: time.now(), hasPassed: hasPassed(report) } }));
        return report;
      },
    },
    access: {
      ...access,
      async import(...request) {
        const cluster = await access.import(...request);
        await noteAccess(cluster.id);
        return cluster;
      },
    },
  };
}
