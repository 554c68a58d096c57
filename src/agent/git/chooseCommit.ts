/**
 * Which commit of a push is deployed, and what to run if none is. git tells the cluster neither the local name of a ref nor the name of
 * the remote. So a suggested command names the commit by its id, and has an option that any other app or cluster refuses.
 */
import { AgentError } from '../errors';
import { runProgram } from '../system/program';

const BRANCHES = ['refs/heads/main', 'refs/heads/master'];
const MAX_OFFERED = 10;
const TARGET_OPTION = 'to=';

interface Update {
  readonly id: string;
  readonly ref: string;
}

interface Push {
  readonly repository: string;
  /** Has a line `OLD NEW REF` for each ref. Others may come along with a branch, as with push.followTags. */
  readonly updates: string;
  readonly options: readonly string[];
  readonly isShallow: boolean;
  /** Identifies the app and its cluster. */
  readonly target: string;
}

const refusal = (message: string, lines?: string[]): AgentError => new AgentError('invalidInput', message, lines);

/** Looks through annotated tags. Undefined if they lead to a tree or a file. */
async function commitOf({ id }: Update, { repository }: Push): Promise<string | undefined> {
  let commit: string | undefined;
  const onLine = (line: string): void => void (commit = line);
  const command = ['git', `--git-dir=${repository}`, 'rev-parse', '--verify', `${id}^{commit}`];
  return (await runProgram(command, { onLine })) === 0 ? commit : undefined;
}

/** A ref's name may contain any shell syntax, so it stays off the line of its command. */
async function offer(updates: readonly Update[], push: Push): Promise<string[]> {
  const flags = `-o ${TARGET_OPTION}${push.target}${push.isShallow ? ' --no-follow-tags' : ''}`;
  const lines: string[] = [];
  for (const update of updates.slice(0, MAX_OFFERED)) {
    const commit = await commitOf(update, push);
    if (commit === undefined) lines.push(`${update.ref} is not a commit, so it can't be deployed.`);
    else
      lines.push(
        `To deploy what you pushed as ${update.ref}, run:`,
        `  git push deis ${commit}:refs/heads/main ${flags}`,
      );
  }
  if (updates.length > MAX_OFFERED) lines.push('To get the command for another branch or tag, push that one alone.');
  return lines;
}

/** @throws AgentError invalidInput, with the advice as its lines */
export async function chooseCommit(push: Push, warn: (text: string) => void): Promise<string> {
  if (push.options.some((option) => option.startsWith(TARGET_OPTION) && option !== TARGET_OPTION + push.target))
    throw refusal(
      'This command was suggested by another app or cluster, so nothing was deployed. Replace "deis" in it with the remote that you pushed to before.',
    );
  const all = push.updates.split('\n').flatMap((line) => {
    const [, id, ref] = line.split(' ');
    return id === undefined || ref === undefined ? [] : { id, ref };
  });
  const sent = all.filter(({ id }) => !/^0+$/.test(id));
  if (sent.length === 0)
    throw refusal(
      `The cluster stores no branches or tags, so there is nothing to delete.${all.some(({ ref }) => BRANCHES.includes(ref)) ? ' To remove the app, run Destroy App.' : ''}`,
    );
  const chosen = BRANCHES.map((branch) => sent.find(({ ref }) => ref === branch)).find(Boolean);
  if (chosen === undefined) {
    // Branches come before tags.
    const sorted = sent.sort((a, b) => (a.ref < b.ref ? -1 : 1));
    throw refusal('Only the branches main and master are deployed.', await offer(sorted, push));
  }
  // git would refuse these two pushes itself, but only after the deploy.
  if ((await commitOf(chosen, push)) !== chosen.id)
    throw refusal('A branch must point to a commit, not to a tag or another object.', await offer([chosen], push));
  if (all.length > 1 && push.isShallow)
    throw refusal('A shallow clone can push only one branch, and no tags with it.', await offer([chosen], push));
  if (all.length > 1) warn(`only ${chosen.ref} is deployed. The cluster keeps no branches or tags.`);
  return chosen.id;
}
