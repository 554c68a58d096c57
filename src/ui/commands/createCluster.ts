import { askForSpec } from '../create/askForSpec';
import { readSpec } from '../create/readSpec';
import { review } from '../create/review';
import { runSetup } from '../create/runSetup';
import type { Command } from '../calls/command';

/** Asks for the settings, checks the requirements, shows the plan and its price, and creates the cluster after confirmation. */
export const createCluster: Command = async (services, call) => {
  const operator = await services.operator.get();
  if (call.by === 'program') {
    const spec = await readSpec(call.args, operator);
    return await runSetup(services, {
      title: `Creating ${spec.prefix}`,
      isInteractive: false,
      run: (context) => operator.clusters.create(spec, context),
    });
  }
  const answers = await askForSpec(operator);
  const spec = answers && (await review(operator, services.documents, answers.spec));
  if (spec === undefined) {
    return undefined;
  }
  return await runSetup(services, {
    title: `Creating ${spec.prefix}`,
    isInteractive: true,
    run: (context) => operator.clusters.create(spec, context, answers?.ownKey),
  });
};
