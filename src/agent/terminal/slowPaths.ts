/** The part of `deis info` about slow answers. */
import * as v from 'valibot';
import type { Agent } from '../apps/agent';
import { askPeer } from '../cluster/peers';
import { readJson } from '../system/http';
import { SECOND } from '../system/timing';
import { fallBackTo } from '../system/unexpected';
import { joinSlowPaths, SlowPath } from '../traffic/slowRequests';

const SHOWN = 5;

/** It leaves out a node that is silent or has an older agent. */
export async function showSlowPaths({ peers, view }: Agent, app: string, hide: (text: string) => string) {
  const headers = { authorization: view.known.state.cluster?.secret ?? '' };
  const options = { headers, reusesConnection: true, idleMs: SECOND };
  const ask = async (address: string): Promise<SlowPath[]> =>
    v.parse(
      v.array(SlowPath),
      await readJson(await askPeer(address, '/slow', { query: JSON.stringify(app) }, options)),
    );
  const all = await Promise.all(peers.living.map((address) => ask(address).catch(fallBackTo([]))));
  const json = joinSlowPaths(all.flat(), SHOWN).map((path) => ({ ...path, request: hide(path.request) }));
  const lines = json.map(
    ({ request, count, slowestMs }) =>
      `${request}: ${count === 1 ? 'slow once,' : `slow ${count} times, up to`} ${(slowestMs / SECOND).toFixed(1)} s`,
  );
  return { json, lines };
}
