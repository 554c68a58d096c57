import type { Operator } from '../../core/operator';
import type { Command } from '../calls/services';
import { askForSpec, type Answers } from '../create/askForSpec';
import type { Place } from '../create/items';
import { readSpec } from '../create/readSpec';
import { review } from '../create/review';
import { runSetup } from '../create/runSetup';
import type { PlanDocuments } from '../planDocument';

/** Asks for the settings, checks the requirements, shows the plan and its price, and creates the cluster after confirmation. */
export const createCluster: Command = async (services, call) => {
  const operator = await services.operator.get();
  const answers: Answers | undefined =
    call.by === 'program'
      ? { spec: await readSpec(call.args, operator) }
      : await askAndReview(operator, services.documents);
  if (answers === undefined) return undefined;
  const { spec, ownKey } = answers;
  return await runSetup(services, {
    title: `Creating ${spec.prefix}`,
    isInteractive: call.by === 'user',
    run: (context) => operator.clusters.create(spec, context, ownKey),
  });
};

async function askAndReview(operator: Operator, documents: PlanDocuments, place?: Place): Promise<Answers | undefined> {
  const answers = await askForSpec(operator, place);
  if (answers === undefined) return undefined;
  const spec = await review(operator, documents, answers.spec);
  if (spec !== 'swarm') return spec && { ...answers, spec };
  return await askAndReview(operator, documents, { provider: answers.spec.provider, platform: spec });
}
