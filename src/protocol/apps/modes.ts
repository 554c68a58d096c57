/** The part of the protocol for an app's password, paused work and maintenance. `core/model/apps/modes.ts` describes the fields. */
import * as v from 'valibot';
import { openPathsProblem, pageProblem, type ModeChanges } from '../../core/model/apps/modes';
import type { Streams } from '../declaration';
import { AppName, validatedText } from '../schemas';
import { GATE_NEED } from '../gate';

export const OpenPaths = v.pipe(
  v.array(v.string()),
  v.check(
    (paths) => openPathsProblem(paths) === undefined,
    ({ input }) => openPathsProblem(input) ?? '',
  ),
);

/** Parsing a record with it leaves the secrets out. */
export const Modes = v.object({
  password: v.optional(v.object({ open: v.array(v.string()) })),
  areJobsOff: v.optional(v.boolean()),
  maintenance: v.optional(v.object({ since: v.number() })),
});

/** This covers `copyOf` too, which always comes with a pause. */
const stopsWorkers = ({ areJobsOff, isClosed }: ModeChanges): boolean => areJobsOff === true || isClosed === true;

export const MODE_STREAMS = {
  /** It ends when the reachable routers have the change, and the paused workers have stopped. It does not wait for a deploy. */
  setModes: {
    to: 'anyNode',
    waitsForQuorum: true,
    ability: 'appSettings',
    changesApp: true,
    needs: [{ ...GATE_NEED, when: stopsWorkers }],
    input: v.object({
      app: AppName,
      password: v.optional(v.picklist(['on', 'new', 'off'])),
      openPaths: v.optional(OpenPaths),
      areJobsOff: v.optional(v.boolean()),
      isClosed: v.optional(v.boolean()),
      page: v.optional(validatedText(pageProblem)),
      copyOf: v.optional(AppName),
    }),
    result: v.object({
      apps: v.array(v.string()),
      password: v.optional(v.string()),
      links: v.array(v.object({ app: v.string(), url: v.string() })),
      warnings: v.array(v.string()),
    }),
  },
} as const satisfies Streams;
