/** Resolvers drop a record after this time, so a change of the nodes counts within a minute. DigitalOcean allows 30 and more. */
export const TTL_SECONDS = 60;
