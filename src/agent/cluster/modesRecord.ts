/** The modes in an app's record and in its backup. Routers write these values into their files, so each is checked. */
import * as v from 'valibot';
import { pageProblem } from '../../core/model/apps/modes';
import { OpenPaths } from '../../protocol/apps/modes';
import { validatedText } from '../../protocol/schemas';

const Secret = v.pipe(v.string(), v.regex(/^[\w-]{20,64}$/));

export const ModesRecord = v.looseObject({
  /** The text is generated and opens only this site. It is stored as it is, so that the owner can look it up. */
  password: v.optional(v.looseObject({ text: Secret, open: OpenPaths })),
  areJobsOff: v.optional(v.boolean()),
  /** `key` is in the owner's link and cookie. */
  maintenance: v.optional(
    v.looseObject({ since: v.number(), key: Secret, page: v.optional(validatedText(pageProblem)) }),
  ),
  /** It grows with each change of the password or of maintenance, so that a node can tell that it has missed one. */
  gateChangedAt: v.optional(v.number()),
});
export type ModesRecord = v.InferOutput<typeof ModesRecord>;
