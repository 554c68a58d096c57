import { ClusterError } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import type { Controller } from '../clients/controllerApi';
import { getKey } from '../clients/anyNode';

/** The controller itself waits this long for new processes. */
const REPLACE_MS = 20 * 60_000;
/** To pull the image of a release and put it into the platform's registry. */
const PUBLISH_MS = 3 * 60_000;
/** To end processes whose type the new image does not have. Then the controller makes the release. */
const MAKE_MS = 60_000;
const PAUSE_MS = 2_000;
/** The next controller does not go on with a release, but may still confirm that it was complete. */
export const CONFIRM_MS = 60_000;

/** The controller registers it while it runs. */
export const readControllerAddress = (run: Run): Promise<string | undefined> => getKey(run, '/deis/controller/host');

/** The error for a release that will never be completed. */
export const movedController = (): ClusterError =>
  new ClusterError(
    'The Deis controller stopped during the release, because its node failed or it was moved to another node. Try again.',
    {
      code: 'controllerUnavailable',
      remedy: 'refresh',
    },
  );

/** 0: the controller lists none. */
export const readNewestVersion = async (controller: Controller, app: string): Promise<number> =>
  (await controller.listReleases(app))[0]?.version ?? 0;

/** What there was before a release. */
export interface Before {
  readonly version: number;
  /** The controller's address. Without it, we can't notice that another controller has taken over. */
  readonly address?: string | undefined;
}

/**
 * For a call that makes a release and replaces the processes. When its connection breaks, the controller completes it, and the call is
 * tried through another node: then that release is only waited for.
 */
export function releaseOnce(
  app: string,
  send: (controller: Controller) => Promise<void>,
): (controller: Controller, run: Run) => Promise<void> {
  let before: Before | undefined;
  return async (controller, run) => {
    if (before === undefined) {
      before = { version: await readNewestVersion(controller, app), address: await readControllerAddress(run) };
    } else if (await waitForRelease(run, controller, app, before)) {
      return;
    }
    await send(controller);
  };
}

/**
 * Waits until the controller has made a release after that of `before` and replaced the processes. If they are changed before, it
 * withdraws the release. Resolves with false if there is none. Rejects at the first error, even a transient one: the caller then goes
 * on through another node.
 */
export async function waitForRelease(run: Run, controller: Controller, app: string, before: Before): Promise<boolean> {
  const { clock } = run.provider;
  const start = clock.now();
  let emptySince: number | undefined;
  for (;;) {
    const [newest, processes] = await Promise.all([readNewestVersion(controller, app), controller.listProcesses(app)]);
    const now = clock.now();
    if (newest <= before.version) {
      if (now - start >= MAKE_MS) return false;
    } else if (processes.length > 0) {
      emptySince = undefined;
      if (processes.every(({ release }) => release === `v${newest}`)) return true;
    } else {
      // The image may still be published, and nothing tells when that is done.
      emptySince ??= now;
      if (now - emptySince >= PUBLISH_MS) return true;
    }
    if (now - start >= REPLACE_MS) {
      throw new ClusterError(
        `The Deis controller has not replaced the processes of ${app} within 20 minutes. Run Show App Logs to see why.`,
        { code: 'controllerUnavailable', remedy: 'refresh' },
      );
    }
    if (now - start >= CONFIRM_MS && (await hasMoved(run, before))) throw movedController();
    await clock.sleep(PAUSE_MS, run.signal);
  }
}

async function hasMoved(run: Run, { address }: Before): Promise<boolean> {
  if (address === undefined) return false;
  const current = await readControllerAddress(run);
  return current !== undefined && current !== address;
}
