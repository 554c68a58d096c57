/** The computers that manage one cluster. */
import * as v from 'valibot';

const MAX_COMPUTER_NAME = 64;
/** How long the cluster stays reserved for a computer that no longer answers. */
export const LEASE_MINUTES = 3;

const FORBIDDEN = /[^\p{L}\p{M}\p{N} ._@'’,:()-]/gu;

export function computerNameProblem(name: string): string | undefined {
  if (name.trim() === '') return 'Enter a name for this computer.';
  if (name.length > MAX_COMPUTER_NAME)
    return `The name has ${name.length} characters, but the limit is ${MAX_COMPUTER_NAME}.`;
  return name.search(FORBIDDEN) < 0 ? undefined : "A name may have letters, digits, spaces and . _ - @ ' , : ( ) only.";
}

/** Makes any text a valid name. */
export const toComputerName = (text: string): string => text.slice(0, MAX_COMPUTER_NAME).replaceAll(FORBIDDEN, '-');

/** Who holds the cluster's lease, and for what. */
export interface Work {
  readonly computer: string;
  /** The title of a command, such as `Replace Node for shop-2`. */
  readonly command: string;
}

export const describeWork = ({ computer, command }: Work): string => `${computer} is running ${command}.`;

export const describeBusyCluster = (work: Work): string =>
  `The cluster is busy: ${describeWork(work)} Try again when that has finished. If that computer has stopped, the cluster is free within ${LEASE_MINUTES} minutes.`;

/** `original`: the key with which the cluster was created. `file`: the key in an access file. */
const KEY_KINDS = ['original', 'computer', 'file'] as const;

/** An SSH key that may log in to the nodes. The agent, the protocol and the journal all use this schema. */
export const accessKeySchema = v.object({
  /** It goes into authorized_keys and into the user data of new machines. */
  line: v.pipe(v.string(), v.maxLength(4_000), v.regex(/^ssh-rsa [A-Za-z0-9+/=]+$/)),
  fingerprint: v.pipe(v.string(), v.regex(/^SHA256:[A-Za-z0-9+/]{43}$/)),
  name: v.pipe(
    v.string(),
    v.check((name) => computerNameProblem(name) === undefined),
  ),
  kind: v.picklist(KEY_KINDS),
  addedAt: v.number(),
  /** The fingerprint of the key that has added it. For a computer, that is the key of the file that it has imported. */
  addedBy: v.pipe(v.string(), v.maxLength(100)),
});
export type AccessKey = v.InferOutput<typeof accessKeySchema>;
/** `isOwn`: this computer logs in with it. */
export type ListedKey = AccessKey & { readonly isOwn: boolean };

export const NO_KEYS =
  'The cluster has no access keys, because it is reached with your personal SSH keys. Export Access adds the first ones.';

export const LAST_KEY =
  "The cluster's last key can't be revoked, because no computer could log in afterwards. Run Export Access first, which adds a key.";
