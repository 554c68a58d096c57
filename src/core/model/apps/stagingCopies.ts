import { siteOf, type SiteApp } from './sites';

export interface CopiedApp extends SiteApp {
  /** The first app of the site that this one is a staging copy of. With its id, a later app of that name is not taken for it. */
  readonly copyOf?: { readonly app: string; readonly id?: string | undefined } | undefined;
}

/** The app that `app` is a staging copy of, until that is destroyed. An app that has joined a copy is a copy too. */
export function originalOf(apps: readonly CopiedApp[], app: CopiedApp): string | undefined {
  const { copyOf } =
    app.copyOf === undefined
      ? (apps.find((other) => other.copyOf !== undefined && siteOf(apps, other) === siteOf(apps, app)) ?? app)
      : app;
  return apps.find(({ name, id }) => name === copyOf?.app && id === copyOf.id)?.name;
}
