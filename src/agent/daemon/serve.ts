import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmod, readFile, rm } from 'node:fs/promises';
import { keepAuthorizedKeys } from '../access/authorizedKeys';
import type { Agent } from '../apps/agent';
import { removeAbandonedCommands } from '../apps/containers/oneOff';
import { addressesOf, ClusterView, readKnown, textWithoutLocks } from '../cluster/clusterView';
import { Peers, readReported } from '../cluster/peers';
import { createSocketServer } from './socketServer';
import { serveGit } from './gitSocket';
import { createPeerServer } from './peerServer';
import { Reconciler } from './reconcile';
import { watchConnections } from '../database/apps/connections';
import { noteFirstConnections } from '../database/apps/firstConnection';
import { AppChecks } from '../checks/checkApps';
import { FailureWatch } from '../checks/failureWatch';
import { Outages } from '../cluster/outages';
import { keepDatabase } from '../database/server/ownCopy';
import { keepRedis } from '../redis/keepRedis';
import { messageOf } from '../errors';
import { FolderKeeper } from '../folders/keepFolders';
import { Issuer } from '../https/issuer';
import { OwnCertificates } from '../https/ownCertificates';
import { Builder } from '../deploy/builder';
import { ImageStore } from '../deploy/imageStore';
import { applyFirewall } from '../setup/firewall';
import { keepFirewall } from '../setup/keepFirewall';
import { needsNameRelay, relayNames } from '../setup/nameRelay';
import { AGENT_PATH, PORTS, SOCKET_PATH } from '../../protocol';
import { internalHosts } from '../../core/model/cluster/names';
import { settingsOf } from '../cluster/appRecord';
import { enterContainers } from '../router/callers';
import { InternalNames } from '../router/internalNames';
import { OwnContainers } from '../router/ownContainers';
import { Router } from '../router/router';
import { keepRoutes } from './keepRoutes';
import { mustRun } from '../system/program';
import { Changes, log, repeat, SECOND } from '../system/timing';
import { rejoinAfterRecovery } from '../nodes/rejoin';
import { SwarmGuard } from '../nodes/swarmGuard';
import { SessionGuard } from '../nodes/sessionGuard';
import { mirrorConfigs } from '../nodes/stateCopy';
import { publishVersion } from '../cluster/versions';
import { HealthWatch } from '../health/healthWatch';
import { serveHolds } from '../apps/changes/homePageHolds';
import { Incidents } from '../cluster/incidents';
import { startLimits } from './startLimits';
import { ReservedIpMover } from '../reservedIp/reservedIpMover';
import { tidyAfterRestores } from '../restore/database/restoreStreams';
import { backUpWhenDue } from '../backups/schedule';
import { testRestoresWhenDue } from '../backups/testSchedule';
import { startRebootRounds } from '../reboots/rounds';
import { AlertWatch } from '../alerts/alertWatch';
import { openOwnLedger } from '../alerts/ledgers';
import { startScheduler } from '../jobs/scheduler';
import { KernelLimits } from '../limits/kernelLimits';
import { recordTraffic } from './recordTraffic';
import { readUpdateFailure } from '../upkeep/upkeepStatus';
import { TrafficStore } from '../traffic/trafficStore';
import { reportIfUnexpected } from '../system/unexpected';
import { applySchema } from '../database/dumps/applySchema';
import { RULES } from '../gate/rules';

/** The agent's service. Each loop reads all that it needs anew, so a missed event only delays it. */
export async function serve(address: string, user: string): Promise<void> {
  const news = new Changes();
  const routeHints = new Changes();
  const memberHints = new Changes();
  const peers = new Peers(() => routeHints.announce());
  let announced = '';
  const view: ClusterView = new ClusterView(
    await readKnown(),
    (member) => peers.answers(member),
    () => {
      peers.follow(addressesOf(view.known.members));
      images.hints.announce();
      const text = textWithoutLocks(view.known);
      if (text !== announced) for (const hints of [routeHints, memberHints, certificates.hints]) hints.announce();
      announced = text;
    },
  );
  const images = new ImageStore(view, peers);
  const certificates = new OwnCertificates(view, () => routeHints.announce());
  const incidents = new Incidents();
  const containers = new OwnContainers(
    incidents,
    () => readReported(peers).containers,
    () => news.announce(),
  );
  const sha256 = createHash('sha256')
    .update(await readFile(AGENT_PATH))
    .digest('hex');
  const router = new Router(address);
  const limits = new KernelLimits();
  const builder = new Builder(limits);
  const changes = new Set<string>();
  const agent: Agent = {
    address,
    sha256,
    view,
    peers,
    containers,
    incidents,
    outages: new Outages(),
    router,
    traffic: new TrafficStore(view),
    images,
    builder,
    applySchema,
    rules: RULES,
    changes,
    waitingPushes: new Set(),
    news,
    database: {},
    alerts: { coversQuorum: false },
  };

  if (await needsNameRelay())
    await relayNames({ host: address }).catch((error: unknown) => log(`names: ${messageOf(error)}`));
  repeat(
    'callers',
    SECOND,
    enterContainers((gaps) => (agent.isolationGaps = gaps)),
    containers.hints,
  );
  // Before other nodes can ask: an empty report would take this node's processes out of their routers.
  await containers.refresh().catch(reportIfUnexpected);
  await once(createPeerServer(agent).listen(PORTS.peers, address), 'listening');
  peers.follow(addressesOf(view.known.members));
  await builder.start((id) => changes.has(id));

  const syncCertificates = () =>
    certificates.sync(() => router.served && (router.served.tls?.certificates ?? []).map(({ host }) => host));
  // Before the first routes: a router that runs already would lose its certificates.
  await syncCertificates().catch((error: unknown) => log(`certificates: ${messageOf(error)}`));
  const issuer = new Issuer({ address, view, peers, certificates });

  const route = await keepRoutes(agent, certificates);
  const reconciler = new Reconciler(agent);
  recordTraffic(agent);
  repeat('cluster', 2 * SECOND, () => view.follow(), view.hints);
  repeat('containers', 2 * SECOND, () => containers.refresh(), containers.hints);
  repeat('events', SECOND, () => containers.followEvents((configId) => view.noteEvent(configId)));
  await serveHolds(agent).catch((error: unknown) => log(`home pages: ${messageOf(error)}`));
  const health = new HealthWatch(containers, incidents);
  repeat('health checks', 2 * SECOND, () => containers.readFailures());
  // Without quorum, Swarm would start no successor.
  repeat('health', SECOND, async () => {
    if (view.hasQuorum) await health.run(readReported(peers));
  });
  repeat('router', () => (router.isIntroducing ? SECOND / 10 : SECOND), route, routeHints);
  repeat('refused calls', 3 * SECOND, () => router.readRefusals());
  const names = new InternalNames();
  const addNames = () =>
    names.run(
      view.known.state.apps.flatMap((app) => internalHosts(app.name, settingsOf(app))),
      containers.list.map(({ id }) => id),
    );
  repeat('internal names', 2 * SECOND, addNames, routeHints);
  repeat('certificates', 5 * SECOND, syncCertificates, certificates.hints);
  repeat('issuer', 2 * SECOND, () => issuer.run());
  repeat('images', 2 * SECOND, () => images.sync(), images.hints);
  repeat('unpacking', 5 * SECOND, () => images.unpack(), images.copies);
  repeat('reconcile', 3 * SECOND, () => reconciler.run(), memberHints);
  const mover = new ReservedIpMover(agent);
  repeat('reserved IP', SECOND, () => mover.run());
  const alerts = new AlertWatch(agent, await openOwnLedger());
  repeat('alerts', 2 * SECOND, () => alerts.run());
  repeat('failed updates', 30 * SECOND, async () => (agent.updatesFailSince = (await readUpdateFailure())?.since));
  repeat('rejoin', SECOND, () => rejoinAfterRecovery(agent));
  const guard = new SessionGuard(view, () => images.isFull());
  repeat('session', 5 * SECOND, () => guard.run());
  const swarmGuard = new SwarmGuard(view, () => images.isFull());
  repeat('swarm', 2 * SECOND, () => swarmGuard.run());
  repeat('configuration', 5 * SECOND, () => mirrorConfigs(view), memberHints);
  repeat('access keys', 5 * SECOND, keepAuthorizedKeys(agent, user), memberHints);
  repeat('version', 5 * SECOND, () => publishVersion(agent));
  startLimits(agent, limits);
  const folders = new FolderKeeper(agent);
  repeat('shared folders', 2 * SECOND, () => folders.run());
  repeat('commands', 30 * SECOND, removeAbandonedCommands, memberHints);
  keepFirewall(agent, routeHints);
  keepDatabase(agent, memberHints, () => applyFirewall(addressesOf(view.known.members)));
  keepRedis(agent, routeHints, () => applyFirewall(addressesOf(view.known.members)));
  repeat('database connections', 2 * SECOND, () => watchConnections(agent));
  repeat('first connections', 5 * SECOND, () => noteFirstConnections(agent));
  const checks = new AppChecks(agent);
  repeat('checks', 5 * SECOND, () => checks.run());
  const failures = new FailureWatch(agent);
  repeat('failing paths', 5 * SECOND, () => failures.run());
  repeat('backups', 15 * SECOND, () => backUpWhenDue(agent));
  repeat('restore test', 15 * SECOND, () => testRestoresWhenDue(agent));
  repeat('restores', 60 * SECOND, () => tidyAfterRestores(agent));
  startRebootRounds(agent);
  startScheduler(agent, memberHints);
  serveGit(agent, memberHints);

  await rm(SOCKET_PATH, { force: true });
  await once(createSocketServer(agent).listen(SOCKET_PATH), 'listening');
  await chmod(SOCKET_PATH, 0o600);
  await mustRun(['chown', user, SOCKET_PATH]);
}
