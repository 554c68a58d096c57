/** Runs test/cluster: real nodes on a real Docker, and real droplets behind a loopback API. */
import '../shared/dependencies.mjs';
import { whyNoMachines } from '../base/needs.mjs';
import { skipped } from './results.mjs';

/** What a reader of the result has to know. */
const PARTS = `Real: Debian 13 with its Docker, HAProxy, registry, systemd, cloud-init and OpenSSH. The kernel is this machine's.
Stand-ins: Docker Hub and its images, DigitalOcean's API, swapon, and apt's downloads: a node's packages are installed beforehand, but for one server's.
The database's packages are Debian's, from a mirror in the rig, without their manuals and the JIT compiler, and with Python's modules compiled.`;

const isInLab = process.env.DEIS_TEST_CLUSTER !== undefined;

/** Builds the images that a rig for these needs (suites.mjs) starts from. */
export async function prepareClusterTests(needs) {
  if (!isInLab && whyNoMachines() === undefined) await (await import('../cluster/rig.mjs')).prepareRig(needs);
  return [];
}

/** The files run in one rig, and may share a cluster. In a lab they use its rig, and its clusters stay. */
export async function runClusterTests(part, { needs, ...options }) {
  const reason = whyNoMachines();
  if (reason !== undefined) return skipped(`${reason}.`);
  const { runNodeTests } = await import('./node.mjs');
  const { enter, withRig } = await import('../cluster/rig.mjs');
  const run = (more) => runNodeTests('cluster', part, { ...options, ...more });
  console.log(PARTS);
  if (isInLab) return await run({});
  return await withRig((rig) => run({ within: enter(rig) }), needs);
}
