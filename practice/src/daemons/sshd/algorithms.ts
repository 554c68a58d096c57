import type { ServerConfig } from 'ssh2';

/**
 * What OpenSSH 7.1 of CoreOS offered, plus what today's clients want. SHA-1 is in it for Go programs of 2016: fleetctl and deisctl
 * sign with ssh-rsa only. Group exchange is missing: ssh2 has no server side of it. So is chacha20: desktop VS Code lacks it, and ssh2
 * throws if a listed cipher is missing.
 */
export const ALGORITHMS: NonNullable<ServerConfig['algorithms']> = {
  kex: [
    'curve25519-sha256',
    'curve25519-sha256@libssh.org',
    'ecdh-sha2-nistp256',
    'ecdh-sha2-nistp384',
    'ecdh-sha2-nistp521',
    'diffie-hellman-group16-sha512',
    'diffie-hellman-group18-sha512',
    'diffie-hellman-group14-sha256',
    'diffie-hellman-group14-sha1',
  ],
  serverHostKey: ['rsa-sha2-512', 'rsa-sha2-256', 'ssh-rsa', 'ecdsa-sha2-nistp256', 'ssh-ed25519'],
  cipher: ['aes128-ctr', 'aes192-ctr', 'aes256-ctr', 'aes128-gcm@openssh.com', 'aes256-gcm@openssh.com'],
  hmac: [
    'hmac-sha2-256-etm@openssh.com',
    'hmac-sha2-512-etm@openssh.com',
    'hmac-sha1-etm@openssh.com',
    'hmac-sha2-256',
    'hmac-sha2-512',
    'hmac-sha1',
  ],
  compress: ['none', 'zlib@openssh.com'],
};

/** sshd's version string without what follows the blank. */
export const SOFTWARE = 'OpenSSH_7.1';
