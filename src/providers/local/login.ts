import * as v from 'valibot';
import { parse } from 'yaml';

const UserData = v.object({
  ssh_keys: v.object({ ed25519_private: v.string() }),
  users: v.array(
    v.union([v.string(), v.object({ name: v.string(), ssh_authorized_keys: v.optional(v.array(v.string())) })]),
  ),
});

/** A container has no cloud-init, and its image has the packages. Of the user data it needs only the keys. */
export function loginOf(userData: string): { HOST_KEY: string; AUTHORIZED_KEYS: string } {
  const { ssh_keys: hostKeys, users } = v.parse(UserData, parse(userData, { version: '1.1' }));
  const keys = users.flatMap((user) =>
    typeof user === 'object' && user.name === 'core' ? (user.ssh_authorized_keys ?? []) : [],
  );
  return { HOST_KEY: hostKeys.ed25519_private, AUTHORIZED_KEYS: keys.join('\n') };
}
