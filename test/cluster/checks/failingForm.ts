import assert from 'node:assert/strict';
import { visit } from '../apps/apps';
import { context, type OpenCluster } from '../rig/window';
import { waitForWarnings } from './warnings';

/** Half a minute, less the pause between two polls of a window. */
const LIMIT_MS = 20_000;

/** For an app from the fixture `orders`. Resolves with the time from the failure to its warning. */
export async function sendFormWithoutTable(cluster: OpenCluster, app: string, address: string): Promise<number> {
  const send = () => visit(`${address}/signup`, undefined, 'POST');
  assert.match(await send(), /^500/);
  const sentAt = Date.now();
  assert.match(await visit(`${address}/signup`), /^200/);
  const [{ text, at = 0 } = assert.fail()] = await waitForWarnings(cluster, app, ['failingPath POST /signup']);
  const tookMs = Date.now() - sentAt;
  assert.match(text, /^POST \/signup fails with error 500\. A table that \S+ needs does not exist\./);
  assert.ok(tookMs < LIMIT_MS, `The warning took ${tookMs} ms.`);

  const moment = { since: at - 2_000, until: at + 2_000, text: '', lines: 100 };
  const { lines } = await cluster.operator.apps.searchLogs(cluster.id, app, moment, context);
  assert.match(lines.map((line) => line.text).join('\n'), /relation "users" does not exist/);

  await visit(`${address}/setup`);
  assert.equal(await send(), '200 Done');
  await visit(`${address}/pay`, undefined, 'POST');
  const [quoted] = await waitForWarnings(cluster, app, ['failingPath POST /pay']);
  assert.match(quoted?.text ?? '', /"ValueError: No prices in \[hidden\]" at app\.py:\d+/);
  return tookMs;
}
