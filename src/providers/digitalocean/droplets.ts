import type { Machine, MachineActionType, MachineRequest } from '../../core/model/machines/cloud';
import { ClusterError, invalidInput } from '../../core/model/errors';
import type { CloudApi } from '../../core/ports/cloud';
import { call, callUnlessMissing, type Access, type CallSpec } from './call';
import { checkedTag, checkId } from './identifiers';
import { callAllPages } from './pages';
import { ActionReply, ActionsReply, DropletNamesReply, DropletReply, DropletsReply, PageReply } from './replies';
import { RESIZE_SCOPE } from './scopes';
import type { Library } from './session';

/** DigitalOcean's limit for one call (OpenAPI description, `droplets_create`). */
const MAX_NAMES = 10;
const MAX_USER_DATA_BYTES = 64 * 1024;

type DropletCalls = Pick<
  CloudApi,
  | 'countMachines'
  | 'listMachinesByTag'
  | 'listMachinesByName'
  | 'listMachineNames'
  | 'getMachine'
  | 'createMachines'
  | 'deleteMachine'
  | 'actOnMachine'
  | 'resizeMachine'
  | 'getAction'
  | 'listActions'
  | 'listMachineActions'
>;

export function droplets(access: Access): DropletCalls {
  const list = async (spec: CallSpec): Promise<Machine[]> =>
    (await callAllPages(access, spec, DropletsReply)).flatMap((page) => page.droplets);
  return {
    async countMachines(signal) {
      const request = (library: Library): Promise<unknown> => library.droplets.getAllDroplets();
      const reply = await call(access, { what: 'counting the droplets', query: { per_page: '1' }, request, signal });
      const total = reply.parse(PageReply).meta?.total;
      if (total === undefined) {
        throw new ClusterError("DigitalOcean's reply does not include the number of droplets.", { code: 'badReply' });
      }
      return total;
    },
    async listMachinesByTag(tag, signal) {
      const checked = checkedTag(tag);
      return await list({
        what: `listing the droplets of ${tag}`,
        // Repeated in the query, so that the next pages are filtered too.
        query: { tag_name: checked },
        request: (library) => library.droplets.getDropletsByTag(checked),
        signal,
      });
    },
    async listMachinesByName(name, signal) {
      if (name === '') {
        throw invalidInput('An empty name would mean every droplet of the account.');
      }
      const request = (library: Library): Promise<unknown> => library.droplets.getAllDroplets();
      return await list({ what: `looking for droplets called ${name}`, query: { name }, request, signal });
    },
    async listMachineNames(signal) {
      const request = (library: Library): Promise<unknown> => library.droplets.getAllDroplets();
      const spec: CallSpec = { what: 'listing the droplets', request, signal };
      const pages = await callAllPages(access, spec, DropletNamesReply);
      return pages.flatMap((page) => page.droplets.map(({ name }) => name));
    },
    async getMachine(id, signal) {
      checkId(id);
      const request = (library: Library): Promise<unknown> => library.droplets.getExistingDroplet(id);
      const reply = await callUnlessMissing(access, { what: `reading the droplet ${id}`, request, signal });
      return reply?.parse(DropletReply).droplet;
    },
    async createMachines(request, signal) {
      const body = toBody(request);
      const reply = await call(access, {
        what: `creating the droplets ${request.names.join(', ')}`,
        isPost: true,
        request: (library) => library.droplets.createMultipleDroplets(body),
        signal,
      });
      return reply.parse(DropletsReply).droplets;
    },
    async deleteMachine(id, signal) {
      checkId(id);
      const request = (library: Library): Promise<unknown> => library.droplets.deleteDroplet(id);
      await callUnlessMissing(access, { what: `deleting the droplet ${id}`, request, signal });
    },
    async actOnMachine(id, type, signal) {
      checkId(id);
      const request = (library: Library): Promise<unknown> => startAction(library, id, type);
      const what = `running ${type} on the droplet ${id}`;
      return (await call(access, { what, isPost: true, request, signal })).parse(ActionReply).action;
    },
    async resizeMachine(id, sizeSlug, signal) {
      checkId(id);
      const request = (library: Library): Promise<unknown> => library.dropletActions.resizeDroplet(id, false, sizeSlug);
      const what = `resizing the droplet ${id}`;
      const spec = { what, isPost: true, moreScopes: [RESIZE_SCOPE], request, signal };
      return (await call(access, spec)).parse(ActionReply).action;
    },
    async getAction(id, signal) {
      checkId(id);
      const request = (library: Library): Promise<unknown> => library.actions.getExistingAction(id);
      const reply = await callUnlessMissing(access, { what: `reading the action ${id}`, request, signal });
      return reply?.parse(ActionReply).action;
    },
    async listActions(signal) {
      const request = (library: Library): Promise<unknown> => library.actions.getAllActions();
      const spec: CallSpec = { what: 'listing the latest actions', query: { per_page: '200' }, request, signal };
      return (await call(access, spec)).parse(ActionsReply).actions;
    },
    async listMachineActions(id, signal) {
      checkId(id);
      const request = (library: Library): Promise<unknown> => library.droplets.getDropletActions(id);
      const spec: CallSpec = { what: `listing the actions of the droplet ${id}`, request, signal };
      return (await callAllPages(access, spec, ActionsReply)).flatMap((page) => page.actions);
    },
  };
}

function startAction({ dropletActions }: Library, id: number, type: MachineActionType): Promise<unknown> {
  switch (type) {
    case 'power_off':
      return dropletActions.powerOffDroplet(id);
    case 'power_on':
      return dropletActions.powerOnDroplet(id);
    case 'reboot':
      return dropletActions.rebootDroplet(id);
    case 'power_cycle':
      return dropletActions.powerCycleDroplet(id);
    case 'shutdown':
      return dropletActions.shutdownDroplet(id);
  }
}

type CreateBody = Parameters<Library['droplets']['createMultipleDroplets']>[0] & { with_droplet_agent: boolean };

function toBody(request: MachineRequest): CreateBody {
  if (request.names.length === 0 || request.names.length > MAX_NAMES) {
    throw invalidInput(`DigitalOcean creates 1 to ${MAX_NAMES} droplets in one call, not ${request.names.length}.`);
  }
  if (Buffer.byteLength(request.userData) > MAX_USER_DATA_BYTES) {
    throw invalidInput("The user data is larger than DigitalOcean's limit of 64 KiB.");
  }
  return {
    names: [...request.names],
    region: request.regionSlug,
    size: request.sizeSlug,
    image: request.image,
    ssh_keys: [...request.sshKeyIds],
    tags: [...request.tags],
    user_data: request.userData,
    // Needed in 2016. The current API ignores it (OpenAPI description: deprecated).
    private_networking: true,
    backups: false,
    ipv6: false,
    monitoring: false,
    // The web console's agent runs as root, adds an apt source, and runs apt every hour.
    with_droplet_agent: false,
    ...(request.vpcUuid === undefined ? {} : { vpc_uuid: request.vpcUuid }),
  };
}
