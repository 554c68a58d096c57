import type { ClusterSpec } from '../../core/model/cluster/cluster';
import { invalidInput } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import { isDisposable, isSimulated } from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { readArguments } from '../arguments';
import type { Command, Services } from '../calls/services';
import { readSpec } from '../setup/readSpec';
import { runSetup } from '../setup/runSetup';
import { readEngineSettings } from '../settings';
import { resolveTarget, type Call } from '../target';
import { forgetProgress } from './progress';

/** Replaces a practice cluster with a new one, or creates the first one. Asks nothing unless there are several. */
export const startOver: Command = async (services, call) => {
  if (call.by === 'apiCaller') call.args.allow('cluster', 'confirmed').confirmed('Replacing a cluster');
  const core = await services.operator.get();
  const from = await findStart(services, call, core);
  if (from === undefined) return undefined;
  return await runSetup(services, {
    title: 'Starting over',
    isInteractive: call.by === 'user',
    async run(context) {
      const provider = typeof from === 'string' ? services.operator.find(from)?.provider : from.provider;
      if (provider !== undefined && isSimulated({ provider })) {
        // In slow motion, as at the end of a lesson, the new cluster would take half an hour.
        await core.speeds.change(provider, readEngineSettings().practiceSpeed, context.signal);
      }
      const [cluster] = await Promise.all([core.lessons.startOver(from, context), forgetProgress(services)]);
      return cluster;
    },
  });
};

/** The id of the cluster to replace, or the specification of a new one. Undefined: the user cancelled. */
async function findStart(
  { operator }: Services,
  call: Call,
  core: Operator,
): Promise<string | ClusterSpec | undefined> {
  const practice = operator.snapshots().filter(isDisposable);
  const isChosen = call.by === 'apiCaller' ? call.args.has('cluster') : call.target !== undefined;
  if (!isChosen) {
    const spec = (await core.lessons.unfinished()) ?? (practice.length === 0 ? await guideSpec(core) : undefined);
    if (spec !== undefined) return spec;
    if (practice.length === 1) return practice[0]?.id;
    if (call.by === 'apiCaller') {
      const ids = joinNames(practice.map(({ id }) => id));
      throw invalidInput(`"cluster" is missing, and there are several practice clusters: ${ids}.`);
    }
  }
  const found = await resolveTarget(operator, call, {
    question: 'Which practice cluster do you want to replace?',
    cluster: isDisposable,
  });
  return found?.cluster.id;
}

/** The guide's cluster, as the wizard creates it. */
const guideSpec = async (core: Operator): Promise<ClusterSpec> =>
  await readSpec(readArguments({ provider: 'practice', reservedIp: true, confirmed: true }), core);
