import type { PlatformPorts } from '../../../core/model/cluster/exposure';
import { HTTP_PORT, HTTPS_PORT } from '../../../core/model/network';

/** The routers forward it to deis-builder, for `git push`. */
export const BUILDER_PORT = 2222;

/** As in Deis' firewall script (contrib/util/custom-firewall.sh) and its "Security considerations". */
export const DEIS_PORTS: PlatformPorts = {
  public: [HTTP_PORT, HTTPS_PORT, BUILDER_PORT],
  private: [
    { program: 'etcd', ports: [2379, 2380, 4001], isPlatform: false },
    { program: 'registry', ports: [5000], isPlatform: true },
    { program: 'database', ports: [5432], isPlatform: true },
    { program: 'controller', ports: [8000], isPlatform: true },
    { program: 'store gateway', ports: [8888], isPlatform: true },
  ],
  peer: 2380,
};
