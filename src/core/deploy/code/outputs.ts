/** What the build of a JavaScript project makes. */

export interface Server {
  readonly line: string;
  /** The script of package.json that has this line. */
  readonly script?: string;
}

export interface Site {
  /** Whether the browser does the routing, so that a path without a file gets the app's page. */
  readonly isSinglePage: boolean;
  /** The path, such as `/docs`, below which the pages look for their files. */
  readonly base?: string | undefined;
}

export interface BuiltSite extends Site {
  /** Where the build may put the site, the likeliest first. */
  readonly outputs: readonly (string | undefined)[];
}

/** A project that was recognized, but that no template fits. */
export interface Misfit {
  /** What it is and what to do, in whole sentences. */
  readonly reason: string;
}

export type NodeApp = Server | BuiltSite | Misfit;

export const pages = (...outputs: (string | undefined)[]): BuiltSite => ({ isSinglePage: false, outputs });
export const singlePage = (...outputs: (string | undefined)[]): BuiltSite => ({ isSinglePage: true, outputs });

export const misfit = (kind: string, advice = 'Add a Dockerfile of your own.'): Misfit => ({
  reason: `It is ${kind}. ${advice}`,
});

/** The path of `/docs/` or `https://example.com/docs`. */
export const toBase = (address = ''): string | undefined =>
  /^(?:https?:\/\/[^/]+)?(\/\w[\w./-]*?)\/?$/.exec(address)?.[1];
