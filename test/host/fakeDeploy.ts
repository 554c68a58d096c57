import type { Deployed } from '../../src/core/deploy/deployOperations';
import type { DeployCaller } from '../../src/core/deploy/flow/shared/caller';
import { asGiven, type SourceRequest } from '../../src/core/deploy/flow/shared/deployment';
import type { Flow } from '../../src/core/deploy/flow/shared/flow';
import { apiCallerQuestions } from '../../src/core/deploy/flow/apiCallerQuestions';
import { addStores } from '../../src/core/deploy/flow/shared/addStores';
import type { FoundApp } from '../../src/ui/calls/findApp';
import { userQuestions } from '../../src/ui/deploy/userQuestions';
import { warnAboutFolder } from '../../src/ui/folders/addFolder';
import { withProgress } from '../../src/ui/progress';

/** Stands for `deploys.run` on a cluster without plans. `release` takes the place of the nodes. */
export const fakeRun =
  (release: (request: SourceRequest) => Promise<Deployed>) =>
  (request: SourceRequest, { display }: DeployCaller): Promise<Deployed[]> =>
    display.rollout(asGiven(request), async () => [await release(request)]);

/** Runs the step of a deploy that adds the stores, for a plan with this one line. */
export function addPlanned(
  { core, cluster, app }: FoundApp,
  step: { kind: 'database'; names: readonly string[]; hasVector: boolean } | { kind: 'folder'; path: string },
  by: 'user' | 'apiCaller' = 'user',
): Promise<void> {
  const display = { step: withProgress, addedFolder: warnAboutFolder };
  const questions =
    by === 'user' ? userQuestions({} as never, core, {} as never) : apiCallerQuestions(core.databases, display);
  const flow = { ...core, display, questions } as unknown as Flow;
  const stores = [{ ...step, app }];
  return addStores(flow, { request: { cluster }, stores } as never, {} as never, []);
}
