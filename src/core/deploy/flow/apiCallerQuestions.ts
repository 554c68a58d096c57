/** How an API caller or a coding agent answers: with what its arguments say, with what changes least, or with a refusal. */
import type { DatabaseOperations } from '../../database/databaseOperations';
import { invalidInput } from '../../model/errors';
import { describeExistingFiles } from '../../model/data/folders';
import { joinNames } from '../../model/format';
import { isBilled } from '../../model/machines/providers';
import type { ClusterSnapshot } from '../../model/cluster/snapshot';
import type { ProposedDraft } from './shared/deployment';
import type { AppInCluster, DeployDisplay, DeployQuestions } from './shared/caller';
import { obstaclesForApiCaller } from '../file/forApiCaller';
import type { FileProposal, NewStore } from '../file/proposal';

const IN_EDITOR = 'or run Deploy This Folder in VS Code';

const refusal = (message: string): Promise<never> => Promise.reject(invalidInput(message));

const describeKeptData = ({ cluster, app }: AppInCluster): string =>
  `${cluster.name} has kept the data of an earlier app named ${app}. Choose another name, ${IN_EDITOR}.`;

const refuseKeptData = (where: AppInCluster): Promise<never> => refusal(describeKeptData(where));

/** A user would be asked about these later. An API caller is refused before anything is created, and its plan says so. */
export async function findStoreRefusal(
  { databases, display }: { readonly databases: DatabaseOperations; readonly display: Pick<DeployDisplay, 'step'> },
  cluster: ClusterSnapshot | undefined,
  stores: readonly NewStore[],
): Promise<string | undefined> {
  if (cluster === undefined) return undefined;
  for (const { app } of stores.filter(({ kind }) => kind === 'redis'))
    if (cluster.redis?.some((each) => each.app === app && each.state === 'kept') === true)
      return describeKeptData({ cluster, app });
  for (const { app, names } of stores.filter((store) => store.kind === 'database')) {
    const found = await display.step(`Checking ${cluster.name}`, ({ signal }) =>
      databases.plan(cluster.id, app, signal, names.length === 0 ? undefined : names),
    );
    if ([found, ...found.additional].some(({ existing }) => existing === 'kept'))
      return describeKeptData({ cluster, app });
    if (found.setup?.hasSmallNodes === true && isBilled(cluster))
      return `The nodes of ${cluster.name} are too small for a database. Run Resize Nodes, ${IN_EDITOR}.`;
  }
  return undefined;
}

/** @throws ClusterError invalidInput */
function requireDeployable({ app, proposal, refusals }: ProposedDraft): FileProposal {
  const refused = proposal?.changes.filter(({ isRefused }) => isRefused === true) ?? [];
  const causes = [
    ...refusals.map(({ text }) => text),
    ...refused.map((each) => `Only a user can agree to this change of ${each.app}: ${each.text}.`),
  ];
  if (proposal === undefined || causes.length > 0)
    throw invalidInput(`Nothing was created. ${causes.join(' ')} Correct that, ${IN_EDITOR}.`);
  const missing = proposal.secrets
    .filter(({ isOptional }) => !isOptional)
    .map((each) => (each.app === app ? each.name : `${each.name} of ${each.app}`));
  if (missing.length > 0)
    throw invalidInput(
      `Nothing was created, because these required variables are missing: ${joinNames(missing, Infinity)}. Create the app and set them, ${IN_EDITOR}.`,
    );
  return proposal;
}

/** What a user would see in the plan or be asked, before an API caller's first deploy goes on with the safe side. */
export const warningsOfDraft = ({ draft, warnings }: Pick<ProposedDraft, 'draft' | 'warnings'>): string[] => [
  ...warnings.map(({ text }) => text),
  ...draft.leftOut.flatMap(({ text, isForApiCallers }) => (isForApiCallers === true ? `Left out: ${text}.` : [])),
];

/** `warnings` gets what a user would have been asked. */
export function apiCallerQuestions(
  databases: DatabaseOperations,
  display: Pick<DeployDisplay, 'step'>,
  warnings: string[] = [],
): DeployQuestions {
  async function refuseStores(cluster: ClusterSnapshot | undefined, stores: readonly NewStore[]): Promise<void> {
    const cause = await findStoreRefusal({ databases, display }, cluster, stores);
    if (cause !== undefined) throw invalidInput(cause);
  }

  return {
    hasUser: false,
    confirmLikelyMistakes(sentences) {
      warnings.push(...sentences);
      return Promise.resolve();
    },
    nameApp: () => refusal('Pass "app".'),
    async confirmDraft(proposed, cluster) {
      const { stores } = requireDeployable(proposed);
      await refuseStores(cluster, stores);
      warnings.push(...warningsOfDraft(proposed));
      return { choice: 'unattended', values: new Map(), isSaved: false };
    },
    async confirmFile(proposal, cluster) {
      const [obstacle] = obstaclesForApiCaller(proposal);
      if (obstacle !== undefined) throw invalidInput(`Nothing was changed. ${obstacle}`);
      await refuseStores(cluster, proposal.stores);
      return { choice: 'unattended', values: new Map() };
    },
    confirmCodeOnly(_where, { unapplied }) {
      warnings.push(...unapplied);
      return Promise.resolve();
    },
    createCluster: () => refusal('Pass "cluster".'),
    resizeForDatabase: () => Promise.resolve(),
    acceptsOtherBuild: () => Promise.resolve(false),
    completeSource: (_cluster, source) => Promise.resolve(source),
    duringRollout: () => ({}),
    async confirmDatabases(where, _plan, wanted) {
      if (wanted.some(({ existing }) => existing === 'kept')) await refuseKeptData(where);
      if (wanted.some(({ hasOwnVariable }) => hasOwnVariable))
        throw invalidInput(`${where.app} has a database URL of its own. Remove that variable, ${IN_EDITOR}.`);
    },
    confirmKeptRedis: refuseKeptData,
    // Its plan has a shared folder only on this computer.
    chooseStorage: () => Promise.resolve({ kind: 'volume' }),
    confirmExistingFiles: ({ app }, location) =>
      refusal(`${describeExistingFiles(location, app)} To use it, run Add Shared Folder first.`),
    applySchemas: () => Promise.resolve([]),
  };
}
