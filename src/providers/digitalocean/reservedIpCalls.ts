import * as v from 'valibot';
import type { ReservedIpCalls } from '../../core/ports/cloud';

const Reply = v.object({
  reserved_ip: v.object({ droplet: v.nullish(v.object({ id: v.number() })), locked: v.optional(v.boolean()) }),
});

/** This file is part of the agent, so it must not import the API client. */
export const digitalOceanCalls: ReservedIpCalls = {
  vendor: 'DigitalOcean',
  scope: 'reserved_ip:update',
  read: (ip) => `/v2/reserved_ips/${ip}`,
  parse: (reply) =>
    v.is(Reply, reply)
      ? { instanceId: reply.reserved_ip.droplet?.id, isLocked: reply.reserved_ip.locked === true }
      : undefined,
  assign: (ip, instanceId) => ({
    path: `/v2/reserved_ips/${ip}/actions`,
    json: { type: 'assign', droplet_id: instanceId },
  }),
};
