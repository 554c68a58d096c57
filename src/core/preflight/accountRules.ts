import { MIN_NODES } from '../defaults/nodes';
import type { Account } from '../model/machines/cloud';
import type { ClusterSpec } from '../model/cluster/cluster';
import { freePrefix, nodeNames } from '../model/cluster/names';
import type { Survey } from './survey';
import { evaluate } from './verdict';
import { obstacle, type Obstacle, type Verdict } from '../model/obstacles';
import { machineWord, type AtProvider, vendorWord } from '../model/machines/providers';
import { capitalize } from '../model/format';

/** `Blue (ann@example.com)`, or only the address when the API names no team. */
export const describeTeam = ({ team, email }: Account): string =>
  team === undefined ? email : `${team.name} (${email})`;

/** An account that uses all its machines has the status `warning`. `evaluateLimit` decides whether that matters. */
export function checkAccount(account: Account, machineCount: number, spec: AtProvider): Obstacle[] {
  const reason = account.statusMessage === '' ? '' : ` (${account.statusMessage})`;
  const found: Obstacle[] = [];
  const isAtLimit = machineCount >= (account.machineLimit ?? Infinity);
  if (account.status === 'locked' || (account.status === 'warning' && !isAtLimit)) {
    const status = account.status === 'locked' ? 'locked' : 'flagged with a warning';
    found.push(obstacle(`The account ${account.email} is ${status}${reason} and can't create ${machineWord(spec)}s.`));
  }
  if (!account.isEmailVerified) {
    found.push(
      obstacle(`The email address ${account.email} is not verified. Verify it to create ${machineWord(spec)}s.`),
    );
  }
  return found;
}

/** The limit counts every machine in the account, powered-off ones too. */
export function evaluateLimit(
  { account, machineCount }: Pick<Survey, 'account' | 'machineCount'>,
  { provider, instances }: Pick<ClusterSpec, 'provider' | 'instances'>,
): Verdict {
  const subject = `${capitalize(machineWord({ provider }))} limit`;
  const needed = `${instances} more needed`;
  const limit = 'value' in account ? account.value.machineLimit : undefined;
  if ('value' in account && limit === undefined) {
    return { subject, name: needed, state: 'unknown', detail: 'the token has no access to it', obstacles: [] };
  }
  // The limit is unknown if the account could not be read.
  if (limit === undefined) return evaluate({ subject, name: needed }, account, () => []);
  const use = 'value' in machineCount ? `${machineCount.value} of ${limit} in use, ${needed}` : needed;
  return evaluate({ subject, name: use }, machineCount, (count) =>
    count + instances > limit
      ? [
          obstacle(
            `${subject} reached: ${use}. Ask ${vendorWord({ provider })} for a higher limit${describeOthers(count, limit, { provider })}.`,
          ),
        ]
      : [],
  );
}

/** What else the user can do. */
function describeOthers(count: number, limit: number, spec: AtProvider): string {
  const left = limit - count;
  const ways = [
    ...(count > 0 ? [`destroy ${machineWord(spec)}s`] : []),
    ...(left >= MIN_NODES ? [`choose ${left} nodes`] : []),
  ];
  return ways.map((way, i) => (i === ways.length - 1 ? `, or ${way}` : `, ${way}`)).join('');
}

/** `taken`: names of the machines in the account and of the nodes in this computer's journals. */
export function checkNames(taken: readonly string[], spec: ClusterSpec): Obstacle[] {
  const names = new Set(taken.map((name) => name.toLowerCase()));
  const clashes = nodeNames(spec).filter((name) => names.has(name));
  if (clashes.length === 0) return [];
  const free = freePrefix(spec.prefix, taken);
  return [
    obstacle(
      `These ${machineWord(spec)} names are already in use: ${clashes.join(', ')}. The prefix "${free}" is free.`,
    ),
  ];
}
