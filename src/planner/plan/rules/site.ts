/** Two apps of a folder that are one site: its front end, and the API that it calls. */
export interface Site {
  readonly frontEnd: string;
  readonly api: string;
  /** The routers send these from the address of the front end to the API. */
  readonly prefixes: readonly string[];
  /** The API has an address of its own. Without that and without a prefix, browsers can't reach it. */
  readonly isApiPublic: boolean;
  /** Browsers can't reach the API although the front end has a variable for it, which only its server can use then. */
  readonly isForServer?: boolean;
  /** No server renders the front end. */
  readonly isStatic: boolean;
  /** The prefixes that a proxy of the front end removes, and that the API lacks. */
  readonly stripped?: readonly string[];
  /** Whether the API has a route for a path that the front end calls. */
  readonly answers?: (path: string) => boolean;
}
