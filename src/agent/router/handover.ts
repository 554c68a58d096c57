import { SECOND, Durations } from '../system/timing';
import { allProcesses, type Routing, type Route, type Server } from './routes';

/** Long enough for the other routers to learn of a process. */
export const INTRODUCTION_MS = SECOND / 2;
/** A node whose Swarm has stopped keeps the processes of an old release, whose files must not be served indefinitely. */
const SPARE_MS = 15 * SECOND;

const releaseOf = ({ app }: Route, { version }: Server): string => `${app}/${version}`;

/** A browser may ask any router for the files of a page. So a new release serves pages only when all routers can find its files. */
export class Handover {
  /** A release waits for its turn. */
  isIntroducing = false;
  readonly #releases = new Durations();
  readonly #spares = new Durations();

  /** Call it at least every second. */
  apply(routing: Routing): Routing {
    const { routes } = routing;
    const releases = routes.flatMap((route) => allProcesses(route).map((server) => releaseOf(route, server)));
    const known = new Set(this.#releases.longerThan(INTRODUCTION_MS, releases));
    this.isIntroducing = releases.some((release) => !known.has(release));
    const spareIds = routes.flatMap(({ spares }) => spares.map(({ id }) => id));
    const expired = new Set(this.#spares.longerThan(SPARE_MS, spareIds));
    const handOver = (route: Route): Route => {
      const spares = route.spares.filter(({ id }) => !expired.has(id));
      const servers =
        [route.servers, spares]
          .map((list) => list.filter((server) => known.has(releaseOf(route, server))))
          .find((list) => list.length > 0) ?? route.servers;
      return { ...route, servers, spares: [...route.servers, ...spares].filter((server) => !servers.includes(server)) };
    };
    return { ...routing, routes: routes.map(handOver) };
  }
}
