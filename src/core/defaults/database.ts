/** The one that Debian 13 packages. No code converts the data of a running cluster, and `agent/database/dumps` adapts newer dumps to it. */
export const POSTGRES_VERSION = 17;

/** The smallest node that can run the server. */
export const DATABASE_NODE_MB = 1024;

/** An empty database takes 8 MB on every node, and all of them share the connections. */
export const MAX_DATABASES = 50;

export const MAX_ADDITIONAL_DATABASES = 7;

/** The same port each time lets tools keep a saved connection. */
export const TUNNEL_PORT = 15_432;
