/** The part of the protocol for the gate. `core/model/gate.ts` describes the fields. */
import * as v from 'valibot';
import { RULE_CODES } from '../core/model/gate';
import type { Need } from './declaration';
import { text } from './schemas';

const listOf = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.maxLength(10_000), v.readonly());

export const RuleCode = v.picklist(RULE_CODES);

export const Consent = v.object({
  keys: listOf(text(100)),
  lifted: listOf(RuleCode),
  dismissed: listOf(text(100)),
  isForced: v.boolean(),
});

export const GateWarning = v.object({ code: RuleCode, app: v.string(), text: v.string() });

export const Refusals = listOf(
  v.object({
    ...GateWarning.entries,
    facts: listOf(v.object({ name: v.string(), key: v.string() })),
    token: v.optional(v.string()),
  }),
);

export const Verdict = v.object({ refusals: Refusals, warnings: listOf(GateWarning) });

/** An older agent has no gate, so it would erase data without asking. */
export const GATE_NEED = { version: 11, feature: 'Changing an app' } as const satisfies Need;

/** Declares a request that passes the gate. */
export const GATED = { needs: [GATE_NEED] } as const;

/**
 * The same for a rollback and for scaling up, which an outage may need before the agents are updated. With `isUngated`, the sender has
 * checked what it can, and an older agent may take the request. An agent with a gate ignores that field.
 */
export const GATED_IF_POSSIBLE = {
  needs: [{ ...GATE_NEED, when: ({ isUngated }: { isUngated?: boolean }) => isUngated !== true }],
} as const;
