/** Runs test/kernel: one droplet with a kernel of its own, in the rig of test/cluster. */
import '../shared/dependencies.mjs';
import { whyNoMachines } from '../base/needs.mjs';
import { skipped } from './results.mjs';

const PROGRAMS = {
  'qemu-system-x86_64': 'qemu-system-x86',
  'qemu-img': 'qemu-utils',
  genisoimage: 'genisoimage',
  'mkfs.ext4': 'e2fsprogs',
};

/** What a reader of the result has to know. */
const PARTS = `Real: Debian 13 with its cloud kernel, cgroup v2, AppArmor, swap, cloud-init, Docker and HAProxy, in 512 MB or 1 GB.
Stand-ins: Docker Hub and its images, apt's downloads, an emulated processor, and a disk that swaps faster than a droplet's.`;

export async function runKernelTests(part, options) {
  const reason = process.arch === 'x64' ? whyNoMachines(PROGRAMS) : "the guest's disk is made on amd64 only";
  if (reason !== undefined) return skipped(`${reason}.`);
  const { runNodeTests } = await import('./node.mjs');
  const { REGISTRIES } = await import('../cluster/images.mjs');
  const { enter, readStorePackages, withRig } = await import('../cluster/rig.mjs');
  const { prepareDisk } = await import('../kernel/disk.mjs');
  console.log(PARTS);
  const packages = await readStorePackages();
  return await withRig((rig) => {
    const env = { DEIS_TEST_DISK: prepareDisk(rig.stage.dropletLayers, REGISTRIES.public.address, packages) };
    return runNodeTests('kernel', part, { ...options, env, within: enter(rig), lanes: 1 });
  }, []);
}
