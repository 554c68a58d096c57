import { optionalReservedIpStep, placeReservedIpStep } from '../address/addressSteps';
import { dnsSteps } from '../dns/records/dnsSteps';
import { activeStep } from '../machines/activeStep';
import { dropletsStep } from '../machines/dropletsStep';
import { firewallStep, openPortsStep } from '../machines/firewallStep';
import { hostKeyStep } from '../machines/hostKeyStep';
import { createPortCheck } from '../machines/portCheck';
import { sshKeyStep } from '../machines/sshKeyStep';
import { tagStep } from '../machines/tagStep';
import { isOnServers, type ClusterSpec } from '../model/cluster';
import type { Platform } from '../ports/platform';
import { startAlongside, type Step } from '../ports/step';
import { nodeImageStep } from '../machines/nodeImageStep';
import { hostFirewallStep } from '../servers/hostFirewall';
import { setupSteps } from '../servers/setupSteps';

/** The steps of a setup. The firewall comes before the droplets, the public ports come last. */
export function createPlan(spec: ClusterSpec, { setup, ports, settings }: Platform): Step[] {
  const portCheck = createPortCheck(setup);
  return [
    ...(setup.first?.(spec) ?? []),
    nodeImageStep,
    sshKeyStep,
    tagStep,
    firewallStep,
    ...(setup.beforeMachines?.(spec) ?? []),
    ...(isOnServers(spec) ? [...setupSteps, hostFirewallStep] : [dropletsStep(setup), activeStep, hostKeyStep]),
    ...(spec.reservedIp === true ? [optionalReservedIpStep] : []),
    ...setup.form(spec),
    ...setup.install(spec).map((step) => startAlongside(step, portCheck.start)),
    ...(spec.reservedIp === true ? [placeReservedIpStep(settings)] : []),
    // Without the platform, nothing listens on these ports.
    ...(spec.openPorts && spec.installPlatform ? [openPortsStep(ports.public)] : []),
    ...(spec.installPlatform ? dnsSteps(spec) : []),
    portCheck.step,
  ];
}
