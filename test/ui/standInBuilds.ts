/** A stand-in cluster on which every build fails. Plans, drafts and the folder are read by the real engine. */
import { asGiven } from '../../src/core/deploy/flow/shared/deployment';
import { DeployFailure } from '../../src/core/model/deploys/deployFailure';
import type { Operator } from '../../src/core/operator';
import { withCluster as withDroplets } from './standInEngine';

const FAILURE = new DeployFailure(
  'The build failed in line 2 of the Dockerfile. shop has no release yet.',
  { code: 'buildFailed' },
  { step: 'build', lines: ['Connecting with key-of-the-env-file', 'Error: The module left-pad was not found.'] },
);

const nothing = () => Promise.resolve(undefined);
const none = () => Promise.resolve([]);

export function withCluster(real: Operator): Operator {
  const shown = withDroplets(real);
  const { deploys } = real;
  return {
    ...shown,
    ask: () => Promise.resolve({ releases: [], hiding: { values: [], publicNames: [] }, versions: [] } as never),
    apps: { ...real.apps, list: none, readLogs: () => Promise.resolve('') },
    plans: { ...real.plans, findAppOfFolder: nothing, findRestOfSite: none },
    deploys: {
      ...deploys,
      canPush: nothing,
      readFile: nothing,
      readPlan: (request, caller) => deploys.readPlan({ ...request, cluster: undefined }, caller),
      readDrafts: (request, caller) => deploys.readDrafts({ ...request, cluster: undefined }, caller),
      run: ({ cluster, source }, { display }) =>
        display.rollout(asGiven({ cluster: cluster as never, app: 'shop', source }), () => Promise.reject(FAILURE)),
    },
  };
}
