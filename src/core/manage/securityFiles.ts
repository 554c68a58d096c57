import path from 'node:path';
import * as v from 'valibot';
import { ClusterFiles } from '../plan/clusterFiles';

const schema = v.object({
  admin: v.exactOptional(v.string()),
  isLoginValid: v.exactOptional(v.boolean()),
  userCount: v.exactOptional(v.number()),
  registration: v.exactOptional(v.string()),
  changedHostKeys: v.array(v.string()),
  seenAt: v.exactOptional(v.number()),
  isOutdated: v.boolean(),
});

/** What is known of the platform's users and of the nodes' host keys. */
export type SecuritySeen = Readonly<v.InferOutput<typeof schema>>;

/** Keeps what was last seen for the next window, in `security/<cluster>.json`. The files can be deleted safely. */
export class SecurityFiles extends ClusterFiles<SecuritySeen> {
  constructor(storageFolder: string) {
    super(path.join(storageFolder, 'security'), schema);
  }

  override async read(clusterId: string): Promise<SecuritySeen | undefined> {
    const seen = await super.read(clusterId);
    return seen && { ...seen, isOutdated: true };
  }
}
