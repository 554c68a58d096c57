import { ClusterError } from '../../model/errors';
import type { DeployContext } from '../../ports/apps';
import { Rollout } from '../release/rollout';
import type { Deployment } from './shared/deployment';
import type { Flow } from './shared/flow';

interface Running {
  readonly clusterId: string;
  readonly apps: readonly string[];
  rollout?: Rollout;
}

/** The deploys of this window. Each app has one at a time, which runs beside other operations on its cluster. */
export class RunningDeploys {
  readonly #running = new Set<Running>();

  /** The apps that are not released yet. A new app may not exist in the cluster yet. */
  building(clusterId: string): string[] {
    return this.#on(clusterId).flatMap(({ apps, rollout }) => (rollout?.isReleased === true ? [] : apps));
  }

  /** @throws ClusterError locked */
  async run<T>(
    { parts, questions, workspace }: Flow,
    { request: { cluster }, apps, written }: Deployment,
    context: DeployContext,
    work: (rollout: Rollout) => Promise<T>,
  ): Promise<T> {
    const running: Running = { clusterId: cluster.id, apps: apps.map(({ app }) => app) };
    const busy = running.apps.find((app) => this.#on(cluster.id).some((other) => other.apps.includes(app)));
    if (busy !== undefined)
      throw new ClusterError(`${busy} is already being deployed. Wait until that deploy has ended, or cancel it.`, {
        code: 'locked',
      });
    this.#running.add(running);
    try {
      parts.changed();
      return await parts.operations.beside(cluster.id, context.signal, async (signal) => {
        const approver = questions.approverFor?.(cluster) ?? context.approver;
        const run = { ...(await parts.runner.open(cluster.id, signal)), approver };
        const keyOf = (app: string): string => `withoutEnvFiles/${cluster.id}/${app}`;
        const questionsOf = (app: string) => {
          const release = workspace?.get(keyOf(app));
          return {
            ...questions.duringRollout({ cluster, app }),
            ...(typeof release === 'number' && { releaseWithoutEnvFiles: release }),
          };
        };
        const rollout = await Rollout.begin({ parts, run, apps, written, context, questionsOf });
        running.rollout = rollout;
        try {
          return await work(rollout);
        } catch (error) {
          throw await rollout.explain(error);
        } finally {
          for (const [app, release] of rollout.versions) await workspace?.update(keyOf(app), release);
        }
      });
    } finally {
      this.#running.delete(running);
      parts.changed();
    }
  }

  #on(clusterId: string): Running[] {
    return [...this.#running].filter((each) => each.clusterId === clusterId);
  }
}
