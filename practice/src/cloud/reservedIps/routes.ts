import * as v from 'valibot';
import { optional, parseBody } from '../api/body';
import { pageOf } from '../api/paging';
import { renderAction, renderDroplet, renderRegionOf } from '../api/render';
import { numericId, type Call, type Route } from '../api/router';
import type { ActionRecord, ReservedIpRecord } from '../records';
import { notFound, unprocessable } from '../refusal';

const PATH = '/v2/reserved_ips';
const newAddress = v.object({ droplet_id: optional(v.number()), region: optional(v.string()) });
const newAction = v.variant('type', [
  v.object({ type: v.literal('assign'), droplet_id: v.number() }),
  v.object({ type: v.literal('unassign') }),
]);

const addressOf = ({ cloud, account, params }: Call): ReservedIpRecord =>
  cloud.reservedIps.get(account, params['ip'] ?? '');

function render({ cloud }: Call, { address, dropletId, regionSlug, pending }: ReservedIpRecord): object {
  const droplet = dropletId === undefined ? undefined : cloud.store.droplet(dropletId);
  return {
    ip: address,
    droplet: droplet === undefined ? null : renderDroplet(cloud, droplet),
    region: renderRegionOf(cloud, regionSlug),
    locked: pending !== undefined,
  };
}

function list(call: Call) {
  const { items, links, meta } = pageOf(call.cloud.reservedIps.list(call.account), call.url);
  return { status: 200, body: { reserved_ips: items.map((ip) => render(call, ip)), links, meta } };
}

function create(call: Call) {
  const { cloud, identity, account } = call;
  const { droplet_id: id, region } = parseBody(newAddress, call.body);
  const droplet = id == null ? undefined : cloud.droplets.get(account, id);
  const slug = droplet?.regionSlug ?? cloud.catalogue.regions.find((one) => one.slug === region)?.slug;
  if (slug === undefined) throw unprocessable('A droplet_id or a valid region is required.');
  const ip = cloud.reservedIps.create(identity.account, slug, droplet);
  return { status: 202, body: { reserved_ip: render(call, ip), links: {} } };
}

function act(call: Call) {
  const { cloud, account } = call;
  const asked = parseBody(newAction, call.body);
  const droplet = asked.type === 'assign' ? cloud.droplets.get(account, asked.droplet_id) : undefined;
  return { status: 201, body: { action: renderAction(cloud, cloud.reservedIps.move(addressOf(call), droplet)) } };
}

function actionsOf(call: Call): ActionRecord[] {
  const { id } = addressOf(call);
  return call.cloud.store.data.actions.filter(({ reservedIpId }) => reservedIpId === id).reverse();
}

function listActions(call: Call) {
  const { items, links, meta } = pageOf(actionsOf(call), call.url);
  return { status: 200, body: { actions: items.map((one) => renderAction(call.cloud, one)), links, meta } };
}

function getAction(call: Call) {
  const action = actionsOf(call).find(({ id }) => id === numericId(call.params['action']));
  if (action === undefined) throw notFound();
  return { status: 200, body: { action: renderAction(call.cloud, action) } };
}

export const reservedIpRoutes: readonly Route[] = [
  { method: 'GET', path: PATH, scope: 'reserved_ip:read', run: list },
  { method: 'POST', path: PATH, scope: 'reserved_ip:create', run: create },
  {
    method: 'GET',
    path: `${PATH}/:ip`,
    scope: 'reserved_ip:read',
    run: (call) => ({ status: 200, body: { reserved_ip: render(call, addressOf(call)) } }),
  },
  {
    method: 'DELETE',
    path: `${PATH}/:ip`,
    scope: 'reserved_ip:delete',
    run: (call) => {
      call.cloud.reservedIps.delete(addressOf(call));
      return { status: 204 };
    },
  },
  { method: 'POST', path: `${PATH}/:ip/actions`, scope: 'reserved_ip:update', run: act },
  { method: 'GET', path: `${PATH}/:ip/actions`, scope: 'reserved_ip:read', run: listActions },
  { method: 'GET', path: `${PATH}/:ip/actions/:action`, scope: 'reserved_ip:read', run: getAction },
];
