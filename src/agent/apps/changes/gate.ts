/** The one check of every change that a user makes to an app. The cluster's own healing never comes here. The rules are in `agent/gate`. */
import { createHmac } from 'node:crypto';
import {
  NO_CONSENT,
  RULE_CODES,
  type GateWarning,
  type Refusal,
  type RuleCode,
  type Verdict,
} from '../../../core/model/gate';
import type { Agent } from '../agent';
import { Refused } from '../../errors';
import type { Stream } from '../../stream';
import type { Finding, Proposal } from '../proposal';

type Sender = Pick<Stream, 'signal' | 'send' | 'consent'>;

/** The key is the cluster's secret, so that no variable can be guessed from it. */
const hash = ({ view }: Agent, parts: unknown): string =>
  createHmac('sha256', view.known.state.cluster?.secret ?? '')
    .update(JSON.stringify(parts))
    .digest('hex')
    .slice(0, 12);

/** The keys leave out the release, because a deploy that adds a database makes one on its way. */
function asRefusal(agent: Agent, code: RuleCode, app: string, { text, facts = [], dismiss }: Finding): Refusal {
  const keyed = facts.map(({ name, detail }) => ({ name, key: hash(agent, [code, app, name, detail]) }));
  const token = dismiss && hash(agent, keyed.map(({ key }) => key).sort());
  return { code, app, text, facts: keyed, token };
}

async function weigh(agent: Agent, { signal, consent = NO_CONSENT }: Sender, proposals: readonly Proposal[]) {
  const found = await Promise.all(
    proposals.flatMap((proposal) =>
      RULE_CODES.map(async (code) =>
        (await agent.rules[code](agent, proposal, signal)).map((finding) => ({
          refusal: asRefusal(agent, code, proposal.old.name, finding),
          dismiss: finding.dismiss,
        })),
      ),
    ),
  );
  const refusals: Refusal[] = [];
  const warnings: GateWarning[] = [];
  const dismissals = [];
  for (const { refusal, dismiss } of found.flat()) {
    const { code, app, text, facts, token = '' } = refusal;
    if (facts.length === 0) warnings.push({ code, app, text });
    else if (dismiss !== undefined && consent.dismissed.includes(token)) dismissals.push(dismiss);
    else if (facts.every(({ key }) => consent.keys.includes(key))) continue;
    // The sender of an option has not seen the facts.
    else if (consent.lifted.includes(code)) warnings.push({ code, app, text });
    else refusals.push(refusal);
  }
  return { refusals, warnings, dismissals };
}

/** What `gate` would say. It changes nothing, so it needs no lock. */
export async function judge(agent: Agent, sender: Sender, proposals: readonly Proposal[]): Promise<Verdict> {
  const { refusals, warnings } = await weigh(agent, sender, proposals);
  return { refusals, warnings };
}

/** For long work, or work that leaves something behind, which `gate` would refuse afterwards. @throws Refused */
export async function refuseAhead(agent: Agent, sender: Sender, proposals: readonly Proposal[]): Promise<void> {
  const { refusals } = await weigh(agent, sender, proposals);
  if (refusals.length > 0) throw new Refused(refusals);
}

declare const passed: unique symbol;
/** Only `gate` makes one, so a function that takes it can't be called without the gate. */
export interface Pass {
  readonly [passed]: true;
}

/** Call it with the locks of the apps, before anything of the change is done. @throws Refused with all refusals together */
export async function gate(agent: Agent, sender: Sender, proposals: readonly Proposal[]): Promise<Pass> {
  const { refusals, warnings, dismissals } = await weigh(agent, sender, proposals);
  sender.signal.throwIfAborted();
  if (refusals.length > 0) throw new Refused(refusals);
  for (const dismiss of dismissals) await dismiss();
  for (const { text, ...gate } of warnings) sender.send({ event: 'warning', text, gate });
  return {} as Pass;
}
