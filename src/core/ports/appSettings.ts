import type { AppSettings } from '../model/appSettings';
import type { AppChange } from './platformApps';
import type { Run } from './step';

/** How the platform runs apps and routes requests to them. `AppDetails` has the current settings of an app. */
export interface AppSettingsSupport {
  /** Settings that are not named keep their value. @throws ClusterError invalidInput */
  set(app: string, changes: Partial<AppSettings>): AppChange;
  networkProblem(network: string): string | undefined;
  /** The networks whose X-Forwarded-* headers the routers pass on. */
  readTrustedProxies(run: Run): Promise<readonly string[]>;
  setTrustedProxies(networks: readonly string[]): AppChange;
}
