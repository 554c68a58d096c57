/** Runs test/cluster: real nodes on a real Docker, and real droplets behind a loopback API. */
import '../shared/dependencies.mjs';
import { whyNoMachines } from '../base/needs.mjs';
import { FAILED } from './results.mjs';

/** What a reader of the result has to know. */
const PARTS = `Real: Debian 13 with its Docker, HAProxy, registry, systemd, cloud-init and OpenSSH. The kernel is this machine's.
Stand-ins: Docker Hub and its images, DigitalOcean's API, swapon, and apt's downloads: a node's packages are installed beforehand, but for one server's.
The database's packages are Debian's, from a mirror in the rig, without their manuals and the JIT compiler.`;

/** All files run in one rig, one after the other, so that they can share a cluster. In a lab they use its rig. */
export async function runClusterTests(part, options) {
  const reason = whyNoMachines();
  if (reason !== undefined) {
    console.log(`Skipped: ${reason}.`);
    return process.env.CI === 'true' ? FAILED : { passed: 0, failed: 0, skipped: 1 };
  }
  const { runNodeTests } = await import('./node.mjs');
  const { enter, withRig } = await import('../cluster/rig.mjs');
  const run = (within) => runNodeTests('cluster', part, { ...options, within, lanes: 1 });
  console.log(PARTS);
  return process.env.DEIS_TEST_CLUSTER === undefined ? await withRig((rig) => run(enter(rig))) : await run([]);
}
