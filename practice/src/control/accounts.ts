import * as v from 'valibot';
import type { AccountSpec } from '../cloud/accounts/accounts';
import { badRequest } from '../cloud/refusal';

/**
 * The form of `--accounts FILE` and of PUT /practice/accounts. A token without scopes may do everything. An account is a team:
 * `user`, an email address, makes a token that of another member, and the same `user` in two accounts is one person in two teams.
 * `isMain` lets a token use `/practice/*` too: an extension that has it reaches the nodes.
 */
const accountsSchema = v.array(
  v.strictObject({
    name: v.pipe(v.string(), v.nonEmpty()),
    email: v.optional(v.string()),
    dropletLimit: v.optional(v.pipe(v.number(), v.integer(), v.minValue(0))),
    reservedIpLimit: v.optional(v.pipe(v.number(), v.integer(), v.minValue(0))),
    status: v.optional(v.picklist(['active', 'warning', 'locked'])),
    statusMessage: v.optional(v.string()),
    isEmailVerified: v.optional(v.boolean()),
    hasTeam: v.optional(v.boolean()),
    tokens: v.array(
      v.strictObject({
        token: v.pipe(v.string(), v.regex(/^\S+$/)),
        scopes: v.optional(v.array(v.string()), ['*']),
        user: v.optional(v.pipe(v.string(), v.email())),
        isMain: v.optional(v.boolean()),
      }),
    ),
  }),
);

export function parseAccounts(value: unknown): readonly AccountSpec[] {
  const result = v.safeParse(accountsSchema, value);
  if (result.success) return result.output;
  const [issue] = result.issues;
  throw badRequest(`accounts: ${v.getDotPath(issue) ?? 'the list'}: ${issue.message}`);
}
