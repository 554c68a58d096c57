/** What the cluster knows for the row "Ready for production". */
import { isStaging, type Certificate } from '../../core/model/apps/https';
import type { App, Input, Result } from '../../protocol';
import { updateProduction } from '../cluster/clusterRecord';
import type { State } from '../cluster/state';

export const changeProduction = ({ notes, dismiss, bringBack }: Input<'changeProduction'>): Promise<unknown> =>
  updateProduction(({ dismissed, ...stored }) => ({
    ...stored,
    ...notes,
    dismissed: [...new Set([...dismissed, dismiss ?? []].flat())].filter((line) => line !== bringBack),
  }));

/** A name with a shared quota may never get a certificate, whatever the user does. */
const isMissing = ({ state, expiresAt, hasSharedQuota }: Certificate): boolean =>
  expiresAt === undefined && state !== 'impossible' && !hasSharedQuota;

export const describeProduction = (
  { cluster, https }: State,
  apps: readonly App[],
): NonNullable<Result<'apps'>['production']> => ({
  dismissed: [],
  ...cluster?.production,
  ...(https?.onSince !== undefined && {
    https: {
      isStaging: isStaging(https.directory),
      uncertifiedApp: apps.find(({ certificates = [] }) => certificates.some(isMissing))?.name,
    },
  }),
});
