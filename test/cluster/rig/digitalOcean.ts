import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createV2Handler } from '../../../practice/src/cloud/api/handler';
import { catalogues } from '../../../practice/src/cloud/catalogue/catalogue';
import { createCloud, type Cloud } from '../../../practice/src/cloud/cloud';
import { addressingOf } from '../../../practice/src/network/addressing';
import type { HostSpec, PoweredHost } from '../../../practice/src/ports';
import { profiles } from '../../../practice/src/profile';
import { createRandom } from '../../../practice/src/random';
import { createLedger } from '../../../practice/src/time/ledger';
import { VirtualTimeline } from '../../../practice/src/time/timeline';
import { MemoryState } from '../../../practice/test/unit/support/fakeSimulation';
import { Machine, type MachineSpec } from './machine';

export interface DigitalOcean {
  /** For `deis.digitalOcean.apiUrl`. */
  readonly apiUrl: string;
  readonly token: string;
  /** What the account has. `cloud.lifecycle.crash(id)` takes a droplet's power without an action. */
  readonly cloud: Cloud;
  /** By droplet id. */
  readonly machines: ReadonlyMap<number, Machine>;
  /** Removes all droplets. Call it before the next one starts, which gives out the same addresses. */
  close(): Promise<void>;
}

/**
 * DigitalOcean's API on the loopback: the practice cloud's accounts and routes with today's catalogue, at real speed. Its droplets
 * are real machines, whatever their image and size. Firewalls are kept but filter nothing.
 */
export async function startDigitalOcean({
  dockerDiskMb,
}: Pick<MachineSpec, 'dockerDiskMb'> = {}): Promise<DigitalOcean> {
  const token = `dop_v1_${'0'.repeat(64)}`;
  const machines = new Map<number, Machine>();
  const state = new MemoryState();
  const timeline = new VirtualTimeline(1, Date.now());
  const nothing = (): void => undefined;
  const cloud: Cloud = createCloud({
    state,
    timeline,
    random: createRandom(state, 'rig'),
    ledger: createLedger(timeline),
    profile: profiles.lab,
    catalogue: catalogues.today,
    createHost: (spec) => hostOf({ ...spec, dockerDiskMb, relayedPort: port }, machines),
    listener: { on: nothing, cut: nothing, changed: nothing, gone: (id) => machines.delete(id) },
    disks: { copy: nothing, remove: nothing },
  });
  cloud.accounts.put({ name: 'Rig', tokens: [{ token, scopes: ['*'] }] });

  const answer = createV2Handler(cloud, (error) => process.stderr.write(`${String(error)}\n`));
  const server = createServer((request, response) => {
    void answer(request, response, new URL(request.url ?? '/', `http://${request.headers.host ?? ''}`));
  });
  // Also on the rig's Internet, so that the agents find it at the same address as the extension does.
  await once(server.listen(0, '0.0.0.0'), 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    apiUrl: `http://127.0.0.1:${port}`,
    token,
    cloud,
    machines,
    async close() {
      timeline.dispose();
      server.close().closeAllConnections();
      await Promise.all([...machines.values()].map((machine) => machine.remove()));
    },
  };
}

function hostOf(
  spec: HostSpec & Pick<MachineSpec, 'dockerDiskMb' | 'relayedPort'>,
  machines: Map<number, Machine>,
): PoweredHost {
  // After a resize, the cloud asks for the host again. The droplet must keep its disk.
  const machine =
    machines.get(spec.dropletId) ?? new Machine({ ...spec, addressing: spec.addressing?.() ?? addressingOf(spec) });
  machines.set(spec.dropletId, machine);
  const power: Pick<PoweredHost, 'boot' | 'cutPower' | 'shutdown' | 'destroy' | 'onPowerRequest'> = {
    boot: () => machine.powerOn(),
    cutPower: () => void machine.powerOff(),
    shutdown: () => machine.shutDown(),
    destroy: () => void machine.remove(),
    onPowerRequest(listener) {
      machine.onEnd = listener;
      return () => undefined;
    },
  };
  // Without snapshots, the cloud does no more with a host than switch it.
  return power as PoweredHost;
}
