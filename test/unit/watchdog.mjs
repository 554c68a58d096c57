/**
 * Ends a process of unit tests that makes no progress, and names the test. Node's own timeout needs the event loop, which an endless
 * loop blocks, so another thread keeps the time.
 */
import { afterEach, beforeEach } from 'node:test';
import { Worker } from 'node:worker_threads';

export function startWatchdog(seconds = 110) {
  const worker = new Worker('./test/unit/watchdogThread.mjs', { workerData: seconds, execArgv: [] });
  worker.unref();
  const nameOf = (test) => test.fullName ?? test.name;
  worker.postMessage('The code before the first test');
  beforeEach((test) => worker.postMessage(`The test "${nameOf(test)}"`));
  afterEach((test) => worker.postMessage(`The code after the test "${nameOf(test)}"`));
}
