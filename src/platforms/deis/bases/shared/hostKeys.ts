/**
 * Exists when the node has generated its own host key. CoreOS applies the user data at each boot, which must not
 * replace the key.
 */
export const OWN_HOST_KEYS_MARKER = '/etc/ssh/deis-own-host-keys';
