import { invalidInput } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { tokenRulesOf, machineWord, vendorWord } from '../../core/model/machines/providers';
import { parseToken } from '../../core/parse/token';
import { breakLinks } from '../breakLinks';
import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import { confirm, tell } from '../dialogs';
import { withProgress } from '../progress';
import { createTokenBox } from '../account/setToken';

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

export const giveReservedIpToken = clusterCommand(
  {
    ...choice('Which cluster should move its reserved IP by itself?'),
    allow: ['token'],
    confirms: 'Giving every node a token',
  },
  async ({ core, cluster }, call) => {
    const text = call.by === 'apiCaller' ? call.args.secret('token') : await askForToken(cluster);
    if (text === undefined) return undefined;
    const parsed = parseToken(text);
    if ('problem' in parsed) throw invalidInput(parsed.problem);
    const { id, name } = cluster;
    const changed = await withProgress(`Giving ${name} the token`, (context) =>
      core.reservedIpToken.give(id, parsed.token, context),
    );
    tell(call, `The reserved IP of ${name} now moves by itself.`);
    return changed;
  },
);

export const withdrawReservedIpToken = clusterCommand(
  choice("Which cluster's token do you want to withdraw?"),
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const detail = 'The reserved IP then moves only while VS Code is open.';
    if (call.by === 'user' && !(await confirm(`Withdraw the token from ${name}?`, detail, 'Withdraw Token')))
      return undefined;
    const changed = await withProgress(`Withdrawing the token from ${name}`, (context) =>
      core.reservedIpToken.withdraw(id, context),
    );
    tell(
      call,
      `${name} no longer uses the token. A copy may remain on its disks, so delete the token in ${vendorWord(cluster)}'s control panel.`,
    );
    return changed;
  },
);
