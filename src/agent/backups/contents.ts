/** What a backup of the apps holds. It is a format of the bucket, which later versions must go on reading. */
import * as v from 'valibot';
import { formatSize } from '../../core/model/format';
import { URL_SCHEMES } from '../../core/model/data/database';
import { redisMemoryProblem } from '../../core/model/data/redis';
import { folderPathProblem } from '../../core/model/data/folders';
import { AppDomain, Domain, Networks, Settings } from '../../protocol';
import { AlertSettings } from '../../protocol/alerts';
import { DatabaseId } from '../../protocol/database/apps';
import { LIMITS, processTypeProblem } from '../../protocol/rules';
import { AppName, validatedText, text, integer } from '../../protocol/schemas';
import { FolderBucket } from '../../protocol/folders';
import { CertificateRecord, HttpsRecord } from '../cluster/httpsRecords';
import { InstalledRecord } from '../cluster/installedRecord';
import { ModesRecord } from '../cluster/modesRecord';
import { ReleaseData } from '../cluster/releaseRecord';
import { SITE_FIELDS } from '../cluster/siteRecord';
import { AgentError } from '../errors';
import { REGISTRY_FOLDER } from '../deploy/registry';
import { AppsOfKey } from '../../protocol/git';
import { KeptPlanSchema } from '../../protocol/deploy/keptPlan';
import { TableHashes } from '../../protocol/deploy/tables';
import type { Repository } from './repository';

/** The paths on the node are also those in the snapshot. The file has secrets, so it is written only to memory. */
export const CONTENTS_FILE = '/run/deis/backup/cluster.json';
export const BLOBS_FOLDER = `${REGISTRY_FOLDER}/deis-backup`;
export const blobFile = (digest: string): string => `${BLOBS_FOLDER}/${digest.replace('sha256:', '')}`;
/** It is in that folder because restic would never expire the earlier snapshots if the list of paths changed. */
export const keysFile = (app: string): string => `${BLOBS_FOLDER}/${app}.rdb`;
export const MAX_CONTENTS_BYTES = 16 * 2 ** 20;

const Scale = v.record(validatedText(processTypeProblem), integer(0, LIMITS.processes));

const SavedApp = v.object({
  name: AppName,
  /** Agents before version 11 saved none of them. */
  ...SITE_FIELDS,
  /** Its references to databases are still text, and it has none of the URLs that the cluster generates. */
  release: v.pipe(
    ReleaseData,
    v.check(({ build }) => build === undefined || /^[0-9a-f]{32}$/.test(build.tag)),
  ),
  /** `manifest` is the registry's, byte for byte. `architecture` is in Docker's words, such as `amd64`. */
  image: v.optional(v.object({ manifest: v.string(), architecture: text(30) })),
  scale: Scale,
  /** These two are as in the app's record. Agents before version 9 neither write nor read them. */
  formerScale: v.optional(Scale),
  stopped: v.optional(v.array(v.string())),
  settings: Settings,
  /** Present if one is on. */
  modes: v.optional(ModesRecord),
  plan: v.optional(KeptPlanSchema),
  tableHashes: v.optional(TableHashes),
  domains: v.pipe(v.array(AppDomain), v.maxLength(LIMITS.domainsOfApp)),
  /** Those that the owner has installed, with their keys. */
  certificates: v.optional(v.array(v.object({ record: InstalledRecord, pem: v.string() }))),
  databases: v.array(v.object({ id: DatabaseId, lifetime: v.optional(v.string()), scheme: v.picklist(URL_SCHEMES) })),
  redis: v.optional(
    v.object({
      memoryMb: v.pipe(
        v.number(),
        v.check((megabytes) => redisMemoryProblem(megabytes) === undefined),
      ),
      isCache: v.boolean(),
      /** The backup has its `keysFile`. Agents before version 10 saved none. */
      hasSnapshot: v.optional(v.boolean()),
    }),
  ),
  /** The bucket of the backups is not written out, because its address and key may be others at the restore. */
  folder: v.optional(
    v.object({
      path: validatedText(folderPathProblem),
      storage: v.union([v.picklist(['local', 'backups']), FolderBucket]),
    }),
  ),
  /** The names of the variables into which the user has copied the password of a database or a Redis. */
  copiedLogins: v.array(v.string()),
});
export type SavedApp = v.InferOutput<typeof SavedApp>;

/** Also of the types that the saved release lacks. */
export const allCountsOf = ({ formerScale, scale }: SavedApp): SavedApp['scale'] => ({ ...formerScale, ...scale });

const SavedKey = v.object({ line: v.string(), comment: text(100) });

const Contents = v.object({
  /** Agents before version 10 refuse format 2, and those before 11 format 3. Each has settings that they would leave out. */
  format: v.picklist([1, 2, 3]),
  domain: v.optional(Domain),
  trustedProxies: Networks,
  gitKeys: v.pipe(v.array(SavedKey), v.maxLength(LIMITS.gitKeys)),
  /** They are apart, because an older agent would restore them as keys for all apps. */
  limitedGitKeys: v.optional(
    v.pipe(v.array(v.object({ ...SavedKey.entries, apps: AppsOfKey })), v.maxLength(LIMITS.gitKeys)),
  ),
  alerts: v.optional(AlertSettings),
  https: v.optional(HttpsRecord),
  certificates: v.array(v.object({ record: CertificateRecord, pem: v.string() })),
  apps: v.array(SavedApp),
});
export type Contents = v.InferOutput<typeof Contents>;

/** The message never shows a value, which may be a secret. */
export function parseContents(json: string): Contents {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), Contents), json, { abortEarly: true });
  if (parsed.success) return parsed.output;
  const field = v.getDotPath(parsed.issues[0])?.slice(0, 100) ?? 'the file';
  throw new AgentError(
    'failed',
    field === 'format'
      ? 'A newer version has taken this backup. Update the extension, then run Update Nodes.'
      : `The description of the apps is not valid at ${field}. Choose another backup.`,
  );
}

export async function readContents(repository: Pick<Repository, 'readFile'>, id: string): Promise<Contents> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of repository.readFile(id, CONTENTS_FILE)) {
    chunks.push(chunk);
    if ((bytes += chunk.length) > MAX_CONTENTS_BYTES)
      throw new AgentError(
        'failed',
        `The description of the apps exceeds the limit of ${formatSize(MAX_CONTENTS_BYTES)}. Choose another backup.`,
      );
  }
  return parseContents(Buffer.concat(chunks).toString());
}
