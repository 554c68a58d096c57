import { invalidInput } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { tokenRulesOf, machineWord, vendorWord } from '../../core/model/providers';
import { parseToken } from '../../core/parse/token';
import { breakLinks } from '../breakLinks';
import { canBeChanged } from '../calls/nodes';
import type { Command } from '../calls/services';
import { confirm, tell } from '../dialogs';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';
import { createTokenBox } from '../account/tokenBox';

const choice = (question: string) => ({
  question,
  cluster: canBeChanged,
  needs: 'reservedIpMover' as const,
  none: 'No Docker Swarm cluster has a reserved IP. Configure Platform adds one.',
});

const warning = (cluster: ClusterSnapshot): string =>
  `With a second ${vendorWord(cluster)} token, the cluster moves its reserved IP while this computer is off. ` +
  `Every node can read this token, and can list the team's ${machineWord(cluster)}s and move its other reserved IPs with it.`;

async function askForToken(cluster: ClusterSnapshot): Promise<string | undefined> {
  const { name } = cluster;
  if (!(await confirm(`Give ${name} a token for its reserved IP?`, warning(cluster), 'Enter Token'))) return undefined;
  const box = createTokenBox(
    cluster,
    'Give Reserved IP Token',
    `Create a token there with ${tokenRulesOf(cluster).reservedIpScopes}.`,
  );
  return await new Promise<string | undefined>((resolve) => {
    box.onDidAccept(() => {
      const parsed = parseToken(box.value);
      if ('problem' in parsed) box.validationMessage = breakLinks(parsed.problem);
      else resolve(parsed.token);
    });
    box.onDidHide(() => resolve(undefined));
    box.show();
  }).finally(() => box.dispose());
}

export const giveReservedIpToken: Command = async ({ operator }, call) => {
  if (call.by === 'program') call.args.allow('cluster', 'token', 'confirmed').confirmed('Giving every node a token');
  const found = await resolveTarget(operator, call, choice('Which cluster should move its reserved IP by itself?'));
  if (found === undefined) return undefined;
  const text = call.by === 'program' ? call.args.secret('token') : await askForToken(found.cluster);
  if (text === undefined) return undefined;
  const parsed = parseToken(text);
  if ('problem' in parsed) throw invalidInput(parsed.problem);
  const { id, name } = found.cluster;
  const { reservedIpToken } = await operator.get();
  const cluster = await withProgress(`Giving ${name} the token`, (context) =>
    reservedIpToken.give(id, parsed.token, context),
  );
  tell(call, `The reserved IP of ${name} now moves by itself.`);
  return cluster;
};

export const withdrawReservedIpToken: Command = async ({ operator }, call) => {
  if (call.by === 'program') call.args.allow('cluster');
  const found = await resolveTarget(operator, call, choice("Which cluster's token do you want to withdraw?"));
  if (found === undefined) return undefined;
  const { id, name } = found.cluster;
  const detail = 'The reserved IP then moves only while VS Code is open.';
  if (call.by === 'user' && !(await confirm(`Withdraw the token from ${name}?`, detail, 'Withdraw Token')))
    return undefined;
  const { reservedIpToken } = await operator.get();
  const cluster = await withProgress(`Withdrawing the token from ${name}`, (context) =>
    reservedIpToken.withdraw(id, context),
  );
  tell(
    call,
    `${name} no longer uses the token. A copy may remain on its disks, so delete the token in ${vendorWord(cluster)}'s control panel.`,
  );
  return cluster;
};
