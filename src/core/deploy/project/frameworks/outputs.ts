/** What the build of a JavaScript project makes. */

export interface Server {
  readonly line: string;
  /** The script of package.json that has this line. */
  readonly script?: string;
}

export interface Site {
  /** Whether the browser does the routing, so that a path without a file gets the app's page. */
  readonly isSinglePage: boolean;
  /** The path, such as `/docs`, below which the front end looks for its files. */
  readonly base?: string | undefined;
  /** How the paths of the bundler's hashed files begin, as a pattern for `grep -E`. */
  readonly hashed?: string;
}

export interface BuiltSite extends Site {
  /** Where the build may put the site, the likeliest first. */
  readonly outputs: readonly (string | undefined)[];
}

/** A framework's project that no template fits. `what` follows "It is", and `advice` is a sentence. */
export type Unfit =
  | { readonly misfit: 'framework'; readonly what: string; readonly advice: string }
  | { readonly misfit: 'noStartScript'; readonly what: string };

export type Output = Server | BuiltSite | Unfit;

export const pages = (...outputs: (string | undefined)[]): BuiltSite => ({ isSinglePage: false, outputs });
export const singlePage = (...outputs: (string | undefined)[]): BuiltSite => ({ isSinglePage: true, outputs });
export const unfit = (what: string, advice: string): Unfit => ({ misfit: 'framework', what, advice });
export const lacksStart = (what: string): Unfit => ({ misfit: 'noStartScript', what });

/** For a folder with a common name, where a bundler can be set up to leave out the hash. */
export const hashedIn = (folder: string): string =>
  `${folder}/.+[.-]([A-Za-z0-9_-]{8}|[a-f0-9]{16,32})([.]chunk|[.]lean)?[.][^.]+$`;

/** The path of `/docs/` or `https://example.com/docs`. */
export const toBase = (address = ''): string | undefined =>
  /^(?:https?:\/\/[^/]+)?(\/\w[\w./-]*?)\/?$/.exec(address)?.[1];
