/** Decides which ends of a user's deploy lead to Ask Coding Agent. */
import type { Deployed } from '../../core/deploy/deployOperations';
import type { Deployment, DeployRequest } from '../../core/deploy/flow/shared/deployment';
import { outputOfFailure } from '../../core/deploy/diagnosis/outputOfFailure';
import { ownWordsOf } from '../../core/deploy/diagnosis/ownWords';
import { describeBadAnswer } from '../../core/deploy/release/deployNotes';
import { hasAbility } from '../../core/model/cluster/abilities';
import { ClusterError } from '../../core/model/errors';
import type { Services } from '../calls/services';
import { ASK_AGENT, askAgent, stuckFolders, type Stuck } from '../calls/stuck';
import { showError } from '../dialogs';
import { reportError } from '../reportError';
import { isSample } from './deployArguments';

type Tried = Pick<Partial<Deployment>, 'apps' | 'declared'> & { readonly request: DeployRequest };

/** Undefined: nothing is wrong. */
function describeEnd(ended: Deployed | ClusterError): Pick<Stuck, 'failure' | 'ownWords' | 'logOf'> | undefined {
  if (ClusterError.is(ended))
    return {
      failure: [...outputOfFailure(ended), ended.message].join('\n'),
      ownWords: ownWordsOf(ended),
    };
  const { app, advice, isAnswering, isScaledToZero, hasOnlyWorkers, errorStatus, warnings = [] } = ended;
  if (advice === undefined && (isAnswering || isScaledToZero === true || hasOnlyWorkers === true)) return undefined;
  const lead = `${app} is released, but ${advice === undefined ? describeBadAnswer(errorStatus) : 'does not work yet'}.`;
  const failure = [...warnings, [lead, advice ?? []].flat().join(' ')].join('\n');
  return { failure, ownWords: { plain: [lead], advice }, logOf: app };
}

/** The pieces of a value between its references to stores, without those that only join two of them. */
function textsAround(value: string): string[] {
  const pieces = value.split(/(?<!\$)\$\{\{ *(?:database|redis)\.[\w.]{1,80} *\}\}/);
  return pieces.length === 1 ? pieces : pieces.filter((piece) => !/^[:@/]*$/.test(piece));
}

const READ_MS = 30_000;

/** An app that can't be read is left out, because the prompt reads it again. */
async function readValues({ operator }: Services, clusterId: string, apps: Deployment['apps']) {
  const context = { signal: AbortSignal.timeout(READ_MS), report: () => undefined };
  const read = await Promise.allSettled(
    apps.map(async ({ app }) => ({
      ...(await (await operator.get()).ask(clusterId, 'appSettings', 'environments', { app }, context)),
      app,
    })),
  );
  return read.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
}

/** Remembers how the deploy has failed. Undefined: it has not, or it was not that of a user's folder to Docker Swarm. */
export function noteStuck(
  services: Services,
  { request: { cluster, app, source }, apps, declared }: Tried,
  ended: Deployed | ClusterError,
): Stuck | undefined {
  const end = describeEnd(ended);
  if (end === undefined || source.kind !== 'docker' || isSample(services, source)) return undefined;
  if (cluster !== undefined && !hasAbility(cluster, 'databases')) return undefined;
  const stuck = {
    ...end,
    isRefusal: apps === undefined,
    folder: declared?.folder ?? source.folder,
    clusterId: cluster?.id,
    app,
    apps: apps?.map((each) => each.app),
    given: apps
      ?.flatMap(({ changes }) => Object.entries(changes?.values ?? {}))
      // A reference is no secret, and our own advice names it.
      .flatMap(([name, value]) => (value === null ? [] : textsAround(value).map((text) => [name, text] as const))),
    atFailure: cluster && apps && readValues(services, cluster.id, apps),
  };
  stuckFolders.set(stuck.folder, stuck);
  return stuck;
}

/** Reports a deploy that was refused for what its folder has or lacks. False: the error is another one, or has its own remedy. */
export function showRefusal(services: Services, tried: Tried, error: unknown): boolean {
  if (!ClusterError.is(error, 'invalidInput') || error.remedy !== 'showLog') return false;
  const stuck = noteStuck(services, tried, error);
  if (stuck === undefined) return false;
  services.log.error('A deploy was refused', error);
  const offer = async (): Promise<void> => {
    if ((await showError(error.message, ASK_AGENT)) === ASK_AGENT) await askAgent(stuck);
  };
  // Not awaited: a notification may stay open for hours.
  offer().catch((next: unknown) => reportError(next, services.log));
  return true;
}
