/** Two apps of a folder that are one site: its pages, and the API that they call. */
export interface Site {
  readonly frontEnd: string;
  readonly api: string;
  /** The routers send these from the address of the pages to the API. */
  readonly prefixes: readonly string[];
  /** The API has an address of its own. Without that and without a prefix, browsers can't reach it. */
  readonly isApiPublic: boolean;
  /** Browsers can't reach the API although the pages have a value for it, which only their server can use then. */
  readonly isForServer?: boolean;
  /** No server renders the pages. */
  readonly isStatic: boolean;
  /** The prefixes that a proxy of the pages removes, and that the API lacks. */
  readonly stripped?: readonly string[];
  /** Whether the API has a route for a path that the pages call. */
  readonly answers?: (path: string) => boolean;
}
