/** The part of the protocol for the apps that may call an app. `core/model/apps/sites.ts` describes the fields. */
import * as v from 'valibot';
import { SETTING_LIMITS } from '../../core/defaults/apps';
import { ISOLATING_AGENT } from '../../core/model/apps/sites';
import type { Calls } from '../declaration';
import { AppName } from '../schemas';

export const Callers = v.object({
  allowed: v.array(v.string()),
  acceptsOlderApps: v.boolean(),
  site: v.array(v.string()),
  gaps: v.optional(v.string()),
});

export const CALLER_CALLS = {
  /** Replaces the list, or `adds` to it. Null removes it. It ends when the reachable routers have the change. */
  setCallers: {
    to: 'anyNode',
    waitsForQuorum: true,
    ability: 'appSettings',
    changesSnapshot: true,
    needs: [{ version: ISOLATING_AGENT, feature: 'A list of allowed callers' }],
    input: v.object({
      app: AppName,
      callers: v.nullable(v.pipe(v.array(AppName), v.maxLength(SETTING_LIMITS.allowedCallers))),
      adds: v.optional(v.boolean()),
    }),
    result: v.object({ warnings: v.array(v.string()) }),
  },
} as const satisfies Calls;
