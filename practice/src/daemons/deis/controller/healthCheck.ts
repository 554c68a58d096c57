import type { Platform } from './platform';
import { jobOf } from './queries';
import type { Container } from './tables';

/** An app's process does not answer at its HEALTHCHECK_URL. */
export class HealthError extends Error {
  override readonly name = 'HealthError';
}

/** The publisher needs up to so long to write down where a new process listens. */
const PUBLISH_MS = 20_000;
/** Parts of the initial delay that it waits before each attempt. */
const DELAYS = [1, 0.1, 0.5, 1];

interface Checked {
  readonly containers: readonly Container[];
  readonly values: Readonly<Record<string, string>>;
}

/** @throws HealthError after the fourth attempt */
export async function checkHealth(platform: Platform, app: string, checked: Checked): Promise<void> {
  const { simulation, signal } = platform.context;
  const delayMs = 1000 * (Number(checked.values['HEALTHCHECK_INITIAL_DELAY'] ?? 0) || 0);
  await simulation.timeline.sleep(PUBLISH_MS, signal);
  for (const [attempt, part] of DELAYS.entries()) {
    if (delayMs > 0) await simulation.timeline.sleep(delayMs * part, signal);
    try {
      await ask(platform, app, checked);
      return;
    } catch (error) {
      if (!(error instanceof HealthError)) throw error;
      const next = DELAYS[attempt + 1];
      const rest = next === undefined ? '' : `; trying again in ${(delayMs / 1000) * next} seconds`;
      platform.log(app, `${error.message}${rest}`, 'WARNING');
    }
  }
  throw new HealthError('no answer');
}

async function ask(platform: Platform, app: string, { containers, values }: Checked): Promise<void> {
  const { etcd, simulation, host } = platform.context;
  const timeoutMs = 1000 * (Number(values['HEALTHCHECK_TIMEOUT'] ?? 1) || 1);
  for (const container of containers.filter(({ type }) => type === 'web' || type === 'cmd')) {
    const address = etcd.peek(`/deis/services/${app}/${jobOf(container)}`);
    if (address === undefined) throw new HealthError(`failed to connect to container (${jobOf(container)})`);
    const timeOut = new AbortController();
    const cancel = simulation.timeline.after(timeoutMs, () => timeOut.abort());
    let status: number;
    try {
      const url = `http://${address}${values['HEALTHCHECK_URL'] ?? '/'}`;
      ({ status } = await simulation.fetch(host, { url, method: 'GET', headers: {}, signal: timeOut.signal }));
    } catch (error) {
      throw new HealthError(
        `failed to connect to container (${error instanceof Error ? error.message : String(error)})`,
      );
    } finally {
      cancel();
    }
    if (status !== 200) throw new HealthError(`app failed health check (got '${status}', expected: '200')`);
  }
}
