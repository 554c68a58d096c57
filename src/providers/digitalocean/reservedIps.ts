import { isIPv4 } from 'node:net';
import * as v from 'valibot';
import type { ReservedIp } from '../../core/model/machines/cloud';
import { invalidInput } from '../../core/model/errors';
import type { ReservedIps } from '../../core/ports/cloud';
import { call, callUnlessMissing, type Access, type CallSpec } from './call';
import { checkId } from './identifiers';
import { callAllPages } from './pages';
import { ActionReply } from './replies';

const PATH = '/reserved_ips';

const reservedIp = v.pipe(
  v.object({
    ip: v.pipe(v.string(), v.ipv4()),
    droplet: v.nullish(v.object({ id: v.number() })),
    region: v.object({ slug: v.string() }),
    locked: v.optional(v.boolean(), false),
  }),
  v.transform(({ ip, droplet, region, locked }): ReservedIp => ({
    address: ip,
    regionSlug: region.slug,
    isLocked: locked,
    ...(droplet != null && { instanceId: droplet.id }),
  })),
);
const OneReply = v.object({ reserved_ip: reservedIp });
const ListReply = v.object({ reserved_ips: v.array(reservedIp) });
const HistoryReply = v.object({ actions: v.array(v.object({ type: v.string(), started_at: v.string() })) });
const limit = v.nullish(v.number());
const LimitReply = v.object({ account: v.object({ reserved_ip_limit: limit, floating_ip_limit: limit }) });

function pathOf(address: string): string {
  if (!isIPv4(address)) throw invalidInput(`Invalid reserved IP: "${address}".`);
  return `${PATH}/${address}`;
}

export function reservedIps(access: Access): ReservedIps {
  return {
    async getReservedIpLimit(signal) {
      const spec: CallSpec = {
        what: 'reading the account',
        request: ({ account }) => account.getUserInformation(),
        signal,
      };
      const { account } = (await call(access, spec)).parse(LimitReply);
      return account.reserved_ip_limit ?? account.floating_ip_limit ?? undefined;
    },
    async listReservedIps(signal) {
      const spec: CallSpec = { what: 'listing the reserved IPs', request: ({ http }) => http.get(PATH), signal };
      return (await callAllPages(access, spec, ListReply)).flatMap((page) => page.reserved_ips);
    },
    async getReservedIp(address, signal) {
      const path = pathOf(address);
      const what = `reading the reserved IP ${address}`;
      const reply = await callUnlessMissing(access, { what, request: ({ http }) => http.get(path), signal });
      return reply?.parse(OneReply).reserved_ip;
    },
    async getReservationTime(address, signal) {
      const path = `${pathOf(address)}/actions`;
      const what = `listing the actions of the reserved IP ${address}`;
      const pages = await callAllPages(access, { what, request: ({ http }) => http.get(path), signal }, HistoryReply);
      const actions = pages
        .flatMap((page) => page.actions.map(({ type, started_at }) => ({ type, at: Date.parse(started_at) })))
        .filter(({ at }) => !Number.isNaN(at))
        .sort((a, b) => a.at - b.at);
      // An address may have been released and reserved again.
      return (actions.findLast(({ type }) => type === 'reserve_ip') ?? actions[0])?.at;
    },
    async createReservedIp(instanceId, signal) {
      const body = { droplet_id: checkId(instanceId) };
      const what = 'creating the reserved IP';
      const reply = await call(access, { what, isPost: true, request: ({ http }) => http.post(PATH, body), signal });
      return reply.parse(OneReply).reserved_ip;
    },
    async assignReservedIp(address, instanceId, signal) {
      const path = `${pathOf(address)}/actions`;
      const body = { type: 'assign', droplet_id: checkId(instanceId) };
      const what = `moving the reserved IP ${address}`;
      const reply = await call(access, { what, isPost: true, request: ({ http }) => http.post(path, body), signal });
      return reply.parse(ActionReply).action;
    },
    async deleteReservedIp(address, signal) {
      const path = pathOf(address);
      const what = `deleting the reserved IP ${address}`;
      await callUnlessMissing(access, { what, request: ({ http }) => http.delete(path), signal });
    },
  };
}
