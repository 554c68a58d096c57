import { optionalReservedIpStep, placeReservedIpStep } from '../reservedIp/reservedIpSteps';
import { dnsSteps } from '../provision/dnsRecords/dnsSteps';
import { activeStep } from '../provision/activeStep';
import { machinesStep } from '../provision/machinesStep';
import { firewallStep, openPortsStep } from '../provision/firewallStep';
import { hostKeyStep } from '../provision/hostKeyStep';
import { createPortCheck } from '../provision/portCheck';
import { sshKeyStep } from '../provision/sshKeyStep';
import { tagStep } from '../provision/tagStep';
import type { ClusterSpec } from '../model/cluster/cluster';
import { createsMachines, hasHostFirewall } from '../model/machines/providers';
import type { Platform } from '../ports/platform';
import { startAlongside, type Step } from '../ports/step';
import { nodeImageStep } from '../provision/nodeImageStep';
import { hostFirewallStep } from '../servers/hostFirewall';
import { setupSteps } from '../servers/setupSteps';

/** The steps of a setup. The firewall comes before the machines, the public ports come last. */
export function createPlan(spec: ClusterSpec, platform: Platform): Step[] {
  const { setup } = platform;
  return [
    ...(setup.first?.(spec) ?? []),
    nodeImageStep,
    sshKeyStep,
    tagStep,
    firewallStep,
    ...(setup.beforeMachines?.(spec) ?? []),
    ...(createsMachines(spec) ? [machinesStep(spec, setup), activeStep(spec), hostKeyStep] : setupSteps),
    ...(hasHostFirewall(spec) ? [hostFirewallStep] : []),
    ...(spec.reservedIp === true ? [optionalReservedIpStep] : []),
    ...setup.form(spec),
    ...installationPlan(spec, platform),
  ];
}

/** The part of a setup that follows when all nodes vote. */
export function installationPlan(spec: ClusterSpec, { setup, ports, settings, users }: Platform): Step[] {
  const portCheck = createPortCheck(setup);
  const installation = setup.install(spec).map((step) => startAlongside(step, portCheck.start));
  if (spec.stepByStep === true) return [...installation, portCheck.step];
  return [
    ...installation,
    ...(spec.reservedIp === true ? [placeReservedIpStep(settings)] : []),
    // Without the platform, nothing listens on these ports.
    ...(spec.openPorts && spec.installPlatform ? [openPortsStep(ports.public, users)] : []),
    ...(spec.installPlatform ? dnsSteps(spec) : []),
    portCheck.step,
  ];
}
