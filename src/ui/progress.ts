import { AsyncLocalStorage } from 'node:async_hooks';
import * as vscode from 'vscode';
import { describeProgress, type OperationContext } from '../core/model/cluster/requests';
import { breakLinks } from './breakLinks';

/**
 * A quicker task shows no progress. VS Code does not pop up more than three notifications within 0.8 s, so the progress of quick
 * tasks could take the place of their results.
 */
const DELAY_MS = 500;

interface Status {
  message: string;
  fraction: number;
}

const outerSignal = new AsyncLocalStorage<AbortSignal>();
let outerCalls = 0;

/** Runs `work` so that `signal` cancels each task with progress in it, also inside a command that it calls. */
export async function cancelledBy<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  outerCalls++;
  try {
    return await outerSignal.run(signal, work);
  } finally {
    // While it is enabled, every promise of the extension host is a little slower.
    if (--outerCalls === 0) outerSignal.disable();
  }
}

/**
 * Runs `task` with a progress notification. Its Cancel button aborts `context.signal`. `mainStepId` is the step that the title already
 * names, so only its detail is shown.
 */
export async function withProgress<T>(
  title: string,
  task: (context: OperationContext) => Promise<T>,
  mainStepId?: string,
): Promise<T> {
  const controller = new AbortController();
  let status: Status | undefined;
  let show: (status: Status) => void = () => undefined;
  const outer = outerSignal.getStore();
  const work = task({
    signal: outer === undefined ? controller.signal : AbortSignal.any([controller.signal, outer]),
    report(step, fraction = status?.fraction ?? 0, progress = {}) {
      const isMain = mainStepId !== undefined && progress.stepId === mainStepId;
      const message = isMain ? (progress.detail ?? '') : describeProgress(step, progress);
      status = { message, fraction: Math.max(fraction, status?.fraction ?? 0) };
      show(status);
    },
  });
  if (await endsWithin(DELAY_MS, work)) return await work;
  const options = { location: vscode.ProgressLocation.Notification, cancellable: true, title: breakLinks(title) };
  return await vscode.window.withProgress(options, async (progress, token) => {
    const subscription = token.onCancellationRequested(() => controller.abort());
    let shown = 0;
    show = ({ message, fraction }) => {
      const increment = (fraction - shown) * 100;
      shown = fraction;
      progress.report({ message: breakLinks(message), ...(increment > 0 ? { increment } : {}) });
    };
    if (status !== undefined) show(status);
    try {
      return await work;
    } finally {
      subscription.dispose();
    }
  });
}

async function endsWithin(ms: number, work: Promise<unknown>): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<false>((resolve) => (timer = setTimeout(() => resolve(false), ms)));
  const ended = (): true => true;
  try {
    return await Promise.race([work.then(ended, ended), late]);
  } finally {
    clearTimeout(timer);
  }
}
