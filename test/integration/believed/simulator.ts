/** Causes faults in the practice cloud and reads its state, without the code that the window uses. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { at, listAt } from '../../../practice/test/integration/support';
import { tokenSecret } from '../../../src/core/model/cluster/secretKeys';
import type { Computer } from '../core/window';

export interface Droplet {
  readonly id: number;
  readonly name: string;
  readonly address: string;
  readonly isOn: boolean;
}

export interface Truth {
  readonly droplets: readonly Droplet[];
  /** The nodes that are on and reach a majority. Empty without quorum. */
  readonly majority: readonly string[];
  readonly isSplit: boolean;
}

export class Simulator {
  constructor(private readonly computer: Computer) {}

  async ask(route: string, method = 'GET', body?: object): Promise<unknown> {
    const file = path.join(this.computer.folder, 'practice', 'process.json');
    const token = (await this.computer.secrets.get(tokenSecret('practice'))) ?? '';
    const reply = await fetch(`${String(at(JSON.parse(readFileSync(file, 'utf8')), 'api'))}${route}`, {
      headers: { authorization: `Bearer ${token}`, connection: 'close', 'content-type': 'application/json' },
      method,
      ...(body && { body: JSON.stringify(body) }),
    });
    assert.ok(reply.ok, `${method} ${route}: ${reply.status}`);
    return reply.status === 204 ? undefined : await reply.json();
  }

  now = async (): Promise<number> => Number(at(await this.ask('/practice/info'), 'now'));

  locate = async (address: string, port: number): Promise<{ host: string; port: number }> => {
    const [node] = listAt(await this.ask(`/practice/nodes?address=${address}&port=${port}`), 'nodes');
    return { host: '127.0.0.1', port: Number(at(node, `ports.${port}`)) };
  };

  /** All droplets must be members. */
  async read(): Promise<Truth> {
    const droplets = listAt(await this.ask('/v2/droplets'), 'droplets')
      .map((each): Droplet => {
        const network = listAt(each, 'networks.v4').find((one) => at(one, 'type') === 'public');
        const isOn = at(each, 'status') === 'active';
        return {
          id: Number(at(each, 'id')),
          name: String(at(each, 'name')),
          address: String(at(network, 'ip_address')),
          isOn,
        };
      })
      .sort((a, b) => a.name.localeCompare(b.name));
    const [split] = listAt(await this.ask('/practice/faults'), 'faults');
    const groups = split === undefined ? [droplets.map(({ id }) => id)] : (listAt(split, 'fault.groups') as number[][]);
    const sides = groups.map((ids) =>
      droplets.filter(({ id, isOn }) => isOn && ids.includes(id)).map(({ name }) => name),
    );
    return {
      droplets,
      majority: sides.find((side) => side.length > droplets.length / 2) ?? [],
      isSplit: split !== undefined,
    };
  }

  async power({ id }: Droplet, type: 'power_on' | 'power_off'): Promise<void> {
    const action = at(await this.ask(`/v2/droplets/${id}/actions`, 'POST', { type }), 'action.id');
    while (at(await this.ask(`/v2/actions/${String(action)}`), 'action.status') === 'in-progress') await sleep(50);
  }

  /** Whether a router on the droplet answers its health check. */
  async hasRouter({ address, isOn }: Droplet): Promise<boolean> {
    if (!isOn) return false;
    const place = await this.locate(address, 80);
    return await new Promise((resolve) => {
      request({ ...place, path: '/health-check', agent: false, signal: AbortSignal.timeout(5_000) }, (reply) =>
        resolve(reply.resume().statusCode === 200),
      )
        .on('error', () => resolve(false))
        .end();
    });
  }
}
