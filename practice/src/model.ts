import type { Duplex } from 'node:stream';
import { createDiscoveryHandler } from './network/discovery/handler';
import { Registry } from './network/discovery/registry';
import { withoutForeignPages } from './cloud/api/loopbackOnly';
import { catalogues } from './cloud/catalogue/catalogue';
import { createCloud, type Cloud } from './cloud/cloud';
import type { PowerListener } from './cloud/droplets/machine';
import type { PracticeOptions } from './commandLine';
import { composeNodes, type Nodes } from './compose';
import { INSTALLER_SITE } from './programs/deisctl/installer';
import { stateDisks } from './node/disks';
import { isBuilderBroken } from './faults/builderFails';
import { clockOffsetMs } from './faults/clockDrifts';
import { isDownloadChanged } from './faults/downloadChanges';
import { SSH_PORT } from './faults/fault';
import { Faults } from './faults/faults';
import { isImageMissing } from './faults/imageMissing';
import { areSplit } from './faults/networkSplit';
import { isHung } from './faults/nodeHangs';
import { isPullLimitReached } from './faults/pullLimit';
import { breaksAfter } from './faults/sshBreaks';
import { hangsAfter } from './faults/sshHangs';
import { isPortClosed } from './faults/sshRefuses';
import { isUnitBroken } from './faults/unitFails';
import type { Foundation } from './foundation';
import type { HttpHandler, PoweredHost } from './ports';
import { deisSite } from './network/internet/deisSite';
import { serveDownloads } from './network/internet/downloads';
import { createModelFetch } from './network/fetch';
import { Gates } from './network/gates';
import { InnerHttp } from './network/innerHttp';
import { Internet } from './network/internet/internet';
import { createMetadataSite, METADATA_ADDRESS } from './network/metadata';
import { PracticeNetwork } from './network/network';
import { serveRegistries } from './network/internet/registries';
import type { Trouble } from './network/internet/trouble';

/** The simulated world: a cloud, its nodes, and the network around them. */
export interface Model {
  readonly cloud: Cloud;
  readonly faults: Faults;
  readonly gates: Gates;
  readonly discovery: HttpHandler;
  readonly internet: Internet;
  dispose(): void;
}

interface Between {
  readonly faults: Faults;
  readonly network: PracticeNetwork;
  readonly inner: InnerHttp;
  readonly nodes: Nodes;
  readonly host: (id: number) => PoweredHost | undefined;
}

/** The parts know each other through the cloud, which is made last: nothing asks for it before. */
export function createModel(foundation: Foundation, options: PracticeOptions): Model {
  const { state, random, ports, timeline } = foundation;
  const faults = new Faults(state, random, timeline);
  const host = (id: number): PoweredHost | undefined => cloud.lifecycle.host(id);
  const network = new PracticeNetwork({
    droplets: () => cloud.store.data.droplets,
    reservedIps: () => cloud.reservedIps.all,
    droplet: (id) => cloud.store.droplet(id),
    host,
    covering: (droplet) => cloud.firewalls.covering(droplet),
    isHung: (id) => isHung(faults, id),
    areSplit: (a, b) => areSplit(faults, a, b),
    isClosed: (id, port) => isPortClosed(faults, id, port),
  });
  const internet = new Internet();
  const inner = new InnerHttp();
  const discovery = createDiscoveryHandler(new Registry(state, random, () => timeline.now()), () => ports.origin);
  const isOwnPort = (port: number): boolean => ports.has(port);
  const fetch = createModelFetch({ ...foundation, network, internet, inner, host, isOwnPort, discovery });
  const nodes = composeNodes({
    ...foundation,
    network,
    fetch,
    host,
    fleetVersion: options.fleetVersion,
    clockOffsetMs: (id) => clockOffsetMs(faults, id, timeline.now()),
    isBuilderBroken: () => isBuilderBroken(faults),
    isUnitBroken: (name) => isUnitBroken(faults, name),
  });
  const between = { faults, network, inner, nodes, host };
  const gates = openGates(
    foundation,
    between,
    (id) => cloud.reservedIps.all.find((ip) => ip.id === id)?.dropletId ?? id,
  );
  const cloud = openCloud(foundation, { ...between, gates, options });
  serveSites(internet, { cloud, faults, options });
  faults.world = {
    host,
    hosts: () => cloud.store.data.droplets.flatMap(({ id }) => host(id) ?? []),
    cutPower: (id) => cloud.lifecycle.crash(id),
    restorePower: (id) => cloud.lifecycle.recover(id),
    resetConnections: (id, port) => gates.reset(id, port),
  };
  return {
    cloud,
    faults,
    gates,
    discovery,
    internet,
    dispose() {
      faults.dispose();
      gates.dispose();
      inner.dispose();
    },
  };
}

function openGates(
  { timeline, touch }: Foundation,
  { network, faults, inner, nodes, host }: Between,
  holderOf: (id: number) => number,
): Gates {
  const gates = new Gates({
    holderOf,
    settle: (turns) => timeline.settle(turns),
    touch,
    probe: (id, port) => network.probe('internet', id, port),
    isStalled: (id) => isHung(faults, id),
    breaksAfter: (id, port) => breaksAfter(faults, id, port),
    isClosed: (id, port) => isPortClosed(faults, id, port),
    hangsAfter: (id, port) => hangsAfter(faults, id, port),
    deliver(id, port, stream) {
      const handler = port === SSH_PORT ? undefined : host(id)?.listener({ port });
      if (port === SSH_PORT) nodes.acceptSsh(id, stream);
      else if (handler?.tunnel !== undefined) handler.tunnel(stream);
      else if (handler?.greet !== undefined) greet(stream, handler.greet());
      else if (handler !== undefined) inner.accept(stream, withoutForeignPages(handler, port));
    },
  });
  network.onChange(() => gates.evaluate());
  faults.onChange = () => network.changed();
  return gates;
}

function greet(stream: Duplex, text: string | undefined): void {
  stream.resume();
  if (text === undefined) stream.end();
  else stream.write(text);
}

function openCloud(foundation: Foundation, rest: Between & { gates: Gates; options: PracticeOptions }): Cloud {
  const { state } = foundation;
  const { network, nodes, gates, faults, options } = rest;
  const listener: PowerListener = {
    cut: (id) => gates.freeze(id),
    on: (id) => faults.forget(id, 'node-loses-power'),
    changed: () => network.changed(),
    gone(id) {
      gates.close(id);
      nodes.forget(id);
      faults.forget(id);
      network.forget(id);
    },
  };
  const cloud = createCloud({
    ...foundation,
    catalogue: catalogues[options.catalogue],
    listener,
    createHost: (spec) => nodes.createHost(spec),
    disks: stateDisks(state, rest.host),
  });
  cloud.firewalls.onChange = () => network.changed();
  cloud.reservedIps.onChange = ({ id }, isDeleted) => {
    if (isDeleted) gates.close(id);
    else gates.reset(id);
    network.changed();
  };
  return cloud;
}

function serveSites(
  internet: Internet,
  { cloud, faults, options }: { cloud: Cloud; faults: Faults; options: PracticeOptions },
): void {
  const trouble: Trouble = {
    isMissing: (registry, image) => isImageMissing(faults, registry, image),
    isChanged: (url) => isDownloadChanged(faults, url),
    isPullLimitReached: () => isPullLimitReached(faults),
  };
  internet.serve(METADATA_ADDRESS, createMetadataSite(cloud));
  serveDownloads(internet, trouble);
  serveRegistries(internet, trouble);
  // Deis' installer is no longer on the Internet.
  if (options.catalogue === '2016') internet.serve(INSTALLER_SITE, deisSite);
}
