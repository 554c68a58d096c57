import { SimulatedError } from '../../unexpected';

/** A port of a container that the node forwards. */
export interface PublishedPort {
  readonly hostPort: number;
  /** `5000/tcp` */
  readonly containerPort: string;
}

/** `/proc/sys/net/ipv4/ip_local_port_range`, which Docker gives out in turn. */
const FIRST_FREE_PORT = 32_768;
const LAST_FREE_PORT = 60_999;

/** `-p` as typed, or `HOST:CONTAINER` once a host port is given to it. */
export function parsePort(mapping: string): { hostPort: number | undefined; containerPort: string } {
  const [plain = '', protocol = 'tcp'] = mapping.split('/');
  const parts = plain.split(':');
  const outer = parts.length > 1 ? parts.at(-2) : undefined;
  return {
    hostPort: outer === undefined || outer === '' ? undefined : Number(outer),
    containerPort: `${parts.at(-1) ?? ''}/${protocol}`,
  };
}

export const publishedPorts = (mappings: readonly string[]): readonly PublishedPort[] =>
  mappings.flatMap((mapping) => {
    const { hostPort, containerPort } = parsePort(mapping);
    return hostPort === undefined ? [] : [{ hostPort, containerPort }];
  });

/** Gives host ports to those that were published without one. */
export class PortAllocator {
  #last = LAST_FREE_PORT;

  constructor(private readonly isTaken: (port: number) => boolean) {}

  /** The same mappings, each with a host port. */
  complete(mappings: readonly string[]): readonly string[] {
    return mappings.map((mapping) => {
      const { hostPort, containerPort } = parsePort(mapping);
      const [port, protocol] = containerPort.split('/');
      return hostPort === undefined ? `${this.#next()}:${port}${protocol === 'tcp' ? '' : `/${protocol}`}` : mapping;
    });
  }

  /** @throws Error when all are taken. */
  #next(): number {
    for (let tried = FIRST_FREE_PORT; tried <= LAST_FREE_PORT; tried += 1) {
      this.#last = this.#last >= LAST_FREE_PORT ? FIRST_FREE_PORT : this.#last + 1;
      if (!this.isTaken(this.#last)) return this.#last;
    }
    throw new SimulatedError('all ports are allocated');
  }
}
