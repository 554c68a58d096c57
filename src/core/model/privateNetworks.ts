/** IPv4 networks that the Internet does not route. Tailscale and some vendors use the last, which is meant for carriers. */
export const PRIVATE_NETWORKS: readonly string[] = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10'];
