/** The fields of an app's record and of its backup that decide who may call it. `core/model/apps/sites.ts` describes them. */
import * as v from 'valibot';
import { SETTING_LIMITS } from '../../core/defaults/apps';
import { AppName } from '../../protocol/schemas';

/** Routers may write it into their files. */
const Id = v.pipe(v.string(), v.regex(/^[\w.-]{1,200}$/));

export const SITE_FIELDS = {
  id: v.optional(Id),
  site: v.optional(Id),
  /** See `core/model/apps/stagingCopies.ts`. */
  copyOf: v.optional(v.object({ app: AppName, id: v.optional(Id) })),
  callers: v.optional(
    v.pipe(v.array(v.object({ app: AppName, id: v.optional(Id) })), v.maxLength(SETTING_LIMITS.allowedCallers)),
  ),
};
