import type { FirewallRule, FirewallSpec } from '../../core/model/machines/cloud';
import type { CloudApi } from '../../core/ports/cloud';
import { call, callUnlessMissing, type Access, type CallSpec } from './call';
import { checkedTag, segment } from './identifiers';
import { callAllPages } from './pages';
import { FirewallReply, FirewallsReply } from './replies';
import type { Library } from './session';

type FirewallCalls = Pick<
  CloudApi,
  'listFirewalls' | 'getFirewall' | 'createFirewall' | 'addFirewallRules' | 'addFirewallTags' | 'deleteFirewall'
>;

export function firewalls(access: Access): FirewallCalls {
  return {
    async listFirewalls(signal) {
      const spec: CallSpec = {
        what: 'listing the firewalls',
        request: (library) => library.firewalls.getAllFirewalls(),
        signal,
      };
      return (await callAllPages(access, spec, FirewallsReply)).flatMap((page) => page.firewalls);
    },
    async getFirewall(id, signal) {
      const checked = segment(id);
      const reply = await callUnlessMissing(access, {
        what: 'reading the firewall',
        request: (library) => library.firewalls.getExistingFirewall(checked),
        signal,
      });
      return reply?.parse(FirewallReply).firewall;
    },
    async createFirewall(spec, signal) {
      const body = toBody(spec);
      const reply = await call(access, {
        what: `creating the firewall ${spec.name}`,
        isPost: true,
        request: (library) => library.firewalls.createFirewall(body),
        signal,
      });
      return reply.parse(FirewallReply).firewall;
    },
    async addFirewallRules(id, inbound, signal) {
      const checked = segment(id);
      await call(access, {
        what: 'adding rules to the firewall',
        isPost: true,
        request: (library) => library.firewalls.addRulesToFirewall(checked, inbound.map(toInbound), []),
        signal,
      });
    },
    async addFirewallTags(id, tags, signal) {
      const checked = segment(id);
      await call(access, {
        what: `attaching the firewall to ${tags.join(', ')}`,
        isPost: true,
        request: (library) => library.firewalls.addTagsToFirewall(checked, tags.map(checkedTag)),
        signal,
      });
    },
    async deleteFirewall(id, signal) {
      const checked = segment(id);
      await callUnlessMissing(access, {
        what: 'deleting the firewall',
        request: (library) => library.firewalls.deleteFirewall(checked),
        signal,
      });
    },
  };
}

type Body = Parameters<Library['firewalls']['createFirewall']>[0];

type InboundRule = Body['inbound_rules'][number];

/** The extension's firewalls select droplets by tag only. */
function toBody(spec: FirewallSpec): Body {
  return {
    name: spec.name,
    tags: [...spec.tags],
    droplet_ids: [],
    inbound_rules: spec.inbound.map(toInbound),
    outbound_rules: spec.outbound.map((rule) => ({
      protocol: rule.protocol,
      ports: rule.ports,
      destinations: toPeers(rule),
    })),
  };
}

const toInbound = (rule: FirewallRule): InboundRule => ({
  protocol: rule.protocol,
  ports: rule.ports,
  sources: toPeers(rule),
});

function toPeers({ addresses = [], tags = [], instanceIds = [] }: FirewallRule): InboundRule['sources'] {
  return { addresses: [...addresses], tags: [...tags], droplet_ids: [...instanceIds], load_balancer_uids: [] };
}
