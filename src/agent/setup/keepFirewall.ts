import { existsSync } from 'node:fs';
import { SERVER_TOOL } from '../../core/model/machines/servers';
import { REDIS_SETTINGS } from '../../protocol/redis';
import type { Agent } from '../apps/agent';
import { addressesOf, type ClusterView } from '../cluster/clusterView';
import { readMembers } from '../cluster/members';
import { fenceRules, openFence, readDockerStart } from '../router/portFence';
import { keepOnNodeRules } from '../router/trustedNetworks';
import { mustRun, runProgram } from '../system/program';
import { log, repeat, SECOND, type Changes } from '../system/timing';
import { hasDockerFilter, hasDockerNat, restoreDockerRules } from './dockerRules';
import { APP_RULES_ENTRY, applyFirewall, hasAppRules } from './firewall';

async function readRules(...command: string[]): Promise<string[]> {
  const rules: string[] = [];
  await runProgram(command, { onLine: (line) => void rules.push(line) });
  return rules;
}

const DOCKER_FILTER = '-A FORWARD -o docker0 -j DOCKER';
/** One rule of each table. */
const EXPECTED_RULES = [DOCKER_FILTER, '-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER', APP_RULES_ENTRY];

/** A reload of nftables removes all rules. Those that close ports return before those that publish them. */
function restoreLostRules(view: ClusterView): () => Promise<void> {
  let dropsByDefault = false;
  let isUnfinished = false;
  return async () => {
    // This settles the usual case with one program. It leaves out a table that also has rules of nft.
    const saved = await readRules('iptables-save');
    if (!isUnfinished && EXPECTED_RULES.every((rule) => saved.includes(rule))) {
      dropsByDefault = saved.some((line) => line.startsWith(':FORWARD DROP'));
      return;
    }
    const forward = await readRules('iptables', '--wait', '--list-rules', 'FORWARD');
    // iptables can't list a chain that also has rules of nft.
    const hasFilter = forward.includes(DOCKER_FILTER) || (await hasDockerFilter());
    if (hasFilter && !isUnfinished) {
      dropsByDefault = forward.includes('-P FORWARD DROP');
      if ((await hasDockerNat()) && (await hasAppRules())) return;
    }
    // Docker has not run since the boot.
    if (!existsSync('/sys/class/net/docker0')) return;
    isUnfinished = true;
    if (existsSync(SERVER_TOOL)) await mustRun([SERVER_TOOL, 'firewall']);
    await applyFirewall(addressesOf(view.known.members));
    // Without Docker's policy, the node would forward packets for its neighbours.
    if (dropsByDefault) await mustRun(['iptables', '--wait', '--policy', 'FORWARD', 'DROP']);
    await restoreDockerRules();
    isUnfinished = false;
    log('Firewall rules were missing, and have been restored.');
  };
}

/** The extension sets the host firewall of a server, and can't do that while the server is down. */
function admitNewMembers(view: ClusterView): () => Promise<void> {
  let admitted = '';
  return async () => {
    const known = addressesOf(view.known.members).join();
    if (known === admitted || !view.hasQuorum || !existsSync(SERVER_TOOL)) return;
    // The view may still have a node that has just been removed.
    await mustRun([SERVER_TOOL, 'admit', ...addressesOf(await readMembers())]);
    admitted = known;
  };
}

/** Writes the rules again when the members, the database, the trusted proxies or the fenced ports change. */
function followMembers(agent: Agent): () => Promise<void> {
  const { view, peers } = agent;
  let applied: string | undefined;
  return async () => {
    const members = addressesOf(view.known.members);
    await openFence(members, (member) => (peers.answers(member) ? peers.lastReport(member) : undefined));
    const stores = [agent.database.name, existsSync(REDIS_SETTINGS)];
    const rules = [await fenceRules(members), await keepOnNodeRules(members)];
    const wanted = JSON.stringify([members, stores, await readDockerStart(), rules]);
    if (wanted !== applied) await applyFirewall(members);
    applied = wanted;
  };
}

export function keepFirewall(agent: Agent, hints: Changes): void {
  const { view } = agent;
  repeat('firewall', 5 * SECOND, followMembers(agent), hints);
  repeat('lost rules', 5 * SECOND, restoreLostRules(view));
  repeat('host firewall', 5 * SECOND, admitNewMembers(view));
}
