import * as v from 'valibot';
import { InfoReply } from '../../../practice/src/protocol';
import type { Clock, Disposable, Log } from '../../core/ports/host';
import type { Provider, SpeedApi } from '../../core/ports/provider';
import { assemble, KEEPALIVE_MS } from '../../adapters/assembleProvider';
import { createCloudApi } from '../digitalocean/cloudApi';
import { createAccountResolver } from '../../adapters/dns/accountResolver';
import { createDiscoveryApi } from '../../adapters/net/discovery';
import { mirrored } from '../../adapters/outside/ask';
import { createOutsideApi } from '../../adapters/outside/outsideApi';
import type { Attached, OpenPractice } from './attach';
import { createPracticeDialer } from './dialer';
import { createFaultApi } from './faults';
import { getJson } from './get';
import { createScaledClock } from './scaledClock';
import { PracticeSpeed } from './speed';

const MIN_KEEPALIVE_MS = 2_000;

/** A practice process that the extension has started or found. */
export interface PracticeSource extends Disposable {
  open(): Promise<OpenPractice>;
}

/** A provider whose nodes, time, discovery service and Internet are simulated by a practice cloud. */
export function createPracticeProvider<S extends PracticeSource>(
  log: Log,
  makeSource: (onOpen: (practice: Attached) => void) => S,
): { readonly source: S; readonly provider: Provider & { readonly speed: SpeedApi } } {
  const scaled = createScaledClock();
  const clock: Clock = {
    ...scaled,
    /** The time jumps at speed `max`, and falls behind while the computer is busy. */
    async resync(signal: AbortSignal): Promise<void> {
      scaled.sync(v.parse(InfoReply, await getJson(await open(), '/practice/info', signal)));
    },
  };
  const open = async (): Promise<OpenPractice> => await source.open();
  const speed = new PracticeSpeed(scaled, open);
  const source = makeSource((practice) => {
    speed.follow(practice);
    if (practice.info.notice !== undefined) log.warn(practice.info.notice);
  });
  const keepaliveMs = (): number =>
    Math.max(MIN_KEEPALIVE_MS, scaled.speed === 'max' ? 0 : KEEPALIVE_MS / scaled.speed);
  const cloud = createCloudApi({
    clock,
    async endpoint() {
      const { api, token } = await open();
      return { origin: api, token };
    },
  });
  const parts = {
    clock,
    cloud,
    resolve: createAccountResolver(cloud),
    discovery: createDiscoveryApi({ serviceUrl: async () => (await open()).info.discovery }),
    dialer: createPracticeDialer({ clock, open }),
    faults: createFaultApi({ open, clock }),
    outside: createOutsideApi({
      ask: async (url, init) => {
        const { api, token } = await open();
        const headers = new Headers(init.headers);
        headers.set('x-practice-token', token);
        return await fetch(mirrored(`${api}/practice/internet`, url), { ...init, headers });
      },
      urlForNodes: (url) => url,
    }),
  };
  return { source, provider: { ...assemble(parts, keepaliveMs), speed } };
}
