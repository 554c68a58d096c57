import { createAsk } from '../operations/ask';
import type { OperatorParts } from '../operations/operatorParts';
import { required } from '../model/cluster/abilities';
import { isPortOpen } from '../provision/portCheck';
import { refuse } from '../model/apps/appRules';
import { invalidInput } from '../model/errors';
import { bundleSizeProblem, findHttpVariables, secureHostsOf, type Certificate } from '../model/apps/https';
import { hasLocalHttps } from '../model/cluster/names';
import type { OperationContext } from '../model/cluster/requests';
import { HTTPS_PORT } from '../model/network';
import { isPublic, hasHostFirewall } from '../model/machines/providers';
import type { Authority, Https } from '../ports/apps';
import type { Run } from '../ports/step';

/** `Https` says what each call does. */
export type HttpsOperations = ReturnType<typeof createHttpsOperations>;

export function createHttpsOperations(parts: OperatorParts, onChange: (clusterId: string) => void) {
  const httpsOf = (id: string): Https =>
    required(parts.deps.platformOf({ platform: parts.snapshotOf(id).software.name }), 'https');

  async function ensurePossible(id: string, authority: Authority, signal: AbortSignal): Promise<void> {
    const https = httpsOf(id);
    refuse(https.findProblem(authority));
    const cluster = parts.snapshotOf(id);
    if (!isPublic(cluster) && https.isOnInternet(authority.directory)) {
      const own = hasLocalHttps(cluster.domain) ? ' It makes its own, for https://APP.localhost:PORT.' : '';
      refuse(`${cluster.name} can't be reached from the Internet, so it can't get certificates.${own}`);
    }
    await ensurePortIsOpen(id, signal);
  }

  async function ensurePortIsOpen(id: string, signal: AbortSignal): Promise<void> {
    const cluster = parts.snapshotOf(id);
    const isClosed = (): boolean => parts.snapshotOf(id).exposure?.publicPorts?.includes(HTTPS_PORT) === false;
    if (isClosed()) await parts.deps.observer.refresh(id);
    if (isClosed())
      throw invalidInput(
        `Port ${HTTPS_PORT} of ${cluster.name} is closed, so redirected visitors would get no answer. Run Open Router Ports first.`,
        'openRouterPorts',
      );
    // The firewall of the servers' vendor can't be read.
    if (hasHostFirewall(cluster) && !(await isPortOpen(await parts.runner.open(id, signal), cluster, HTTPS_PORT)))
      refuse(
        `No server of ${cluster.name} answers on port ${HTTPS_PORT}, so redirected visitors would get no answer. Open it in your vendor's firewall.`,
      );
  }

  const change = (id: string, signal: AbortSignal, work: (https: Https, run: Run) => Promise<void>): Promise<void> =>
    parts.operations
      .beside(id, signal, async (until) => await work(httpsOf(id), await parts.runner.open(id, until)))
      .finally(() => onChange(id));

  const ask = createAsk(parts);

  return {
    findProblem: (id: string, authority: Authority) => httpsOf(id).findProblem(authority),
    isOnInternet: (id: string, directory: string) => URL.canParse(directory) && httpsOf(id).isOnInternet(directory),
    async readTerms(id: string, directory: string, signal: AbortSignal): Promise<string | undefined> {
      await ensurePossible(id, { directory }, signal);
      return await httpsOf(id).readTerms(await parts.runner.open(id, signal), directory);
    },
    async enable(id: string, authority: Authority, signal: AbortSignal) {
      await ensurePossible(id, authority, signal);
      await change(id, signal, (https, run) => https.enable(run, authority));
    },
    /** The app's variables that need https://, with their new texts. */
    async findHttpVariables(id: string, app: string, signal: AbortSignal): Promise<Record<string, string>> {
      const run = await parts.runner.open(id, signal);
      const { apps } = run.platform;
      return findHttpVariables(await apps.readConfig(run, app), secureHostsOf(await apps.list(run)));
    },
    /** `pem` has the owner's certificate, its chain and its key. */
    async addCertificate(id: string, app: string, pem: string, context: OperationContext) {
      refuse(bundleSizeProblem(pem));
      await ensurePortIsOpen(id, context.signal);
      return await ask(id, 'https', 'addCertificate', { app, pem }, context).finally(() => onChange(id));
    },
    /** Without `only`, it removes all that the owner has added to the app. */
    removeCertificate: (id: string, app: string, only: Certificate | undefined, context: OperationContext) =>
      ask(id, 'https', 'removeCertificate', { app, domain: only?.domain, expiresAt: only?.expiresAt }, context).finally(
        () => onChange(id),
      ),
    disable: (id: string, signal: AbortSignal) => change(id, signal, (https, run) => https.disable(run)),
  };
}
