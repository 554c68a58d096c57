import { onAnyNode } from '../../../core/ssh/nodes';
import type { Run } from '../../../core/ports/step';
import { clientsOf } from './clients';

/** Where etcd has the platform's domain, which `deisctl config platform set` may change at any time. */
export const DOMAIN_KEY = '/deis/platform/domain';

const SSH_KEY_KEY = '/deis/platform/sshPrivateKey';

/** The platform's settings in etcd. Absent: not set. */
export interface PlatformConfig {
  readonly domain?: string;
  /** PEM. `deis run` uses it to log in to the nodes. */
  readonly privateKey?: string;
}

/** Reads the settings from etcd, where a user may have changed them. */
export async function readPlatformConfig(run: Run): Promise<PlatformConfig> {
  const { etcd } = clientsOf(run);
  const [domain, key] = await onAnyNode(run, (node) =>
    Promise.all([etcd.getKey(node, DOMAIN_KEY, run.signal), etcd.getKey(node, SSH_KEY_KEY, run.signal)]),
  );
  return {
    ...(domain === undefined || domain === '' ? {} : { domain }),
    ...(key === undefined || key === '' ? {} : { privateKey: Buffer.from(key, 'base64').toString() }),
  };
}
