import type { Clock } from '../../core/ports/host';
import { Containers } from './containers';
import { createLocalDialer, resolveLocally } from './dialer';
import { createDocker } from './docker';
import { NodeImage } from './image';
import { createMachines } from './machines';
import { createSplits } from './splits';

/** The parts of the provider "this computer". `imageFiles` is the build context of the nodes' image. */
export function createLocal(clock: Clock, imageFiles: Readonly<Record<string, string>>) {
  const docker = createDocker();
  const image = new NodeImage(docker, imageFiles);
  const containers = new Containers(docker, image);
  return {
    docker,
    image,
    containers,
    cloud: createMachines(containers),
    dialer: createLocalDialer(clock),
    faults: createSplits(docker, containers),
    resolve: resolveLocally,
  };
}
