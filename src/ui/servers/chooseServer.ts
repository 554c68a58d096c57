import { invalidInput } from '../../core/model/errors';
import { isOnServers } from '../../core/model/machines/providers';
import { describeLogin, type ServerLogin } from '../../core/model/machines/serverLogin';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import type { Arguments } from '../arguments';
import { choose, showWarning } from '../dialogs';
import type { PlanDocuments } from '../planDocument';
import { withProgress } from '../progress';
import { count } from '../words';
import { askForServers } from './askForServers';
import { LOGIN_ARGUMENTS, logInForApiCaller, readServers } from './readServers';

/** Of Add Node and Replace Node. */
export const SERVER_ARGUMENTS = ['server', ...LOGIN_ARGUMENTS];

/** The server that an API caller gives. Undefined: the cluster takes none, or an interrupted change has one. */
export async function readServer(
  operator: Operator,
  cluster: ClusterSnapshot,
  args: Arguments,
): Promise<ServerLogin | undefined> {
  const given = SERVER_ARGUMENTS.find((name) => args.has(name));
  if (!isOnServers(cluster)) {
    if (given === undefined) return undefined;
    throw invalidInput(`Only a cluster on your own servers takes "${given}". Leave it out.`);
  }
  if (!args.has('server')) {
    if (operator.servers.arriving(cluster.id) !== undefined) return undefined;
    throw invalidInput('"server" is missing. Name the server for the node, such as "root@203.0.113.7".');
  }
  const [login] = await logInForApiCaller(operator, readServers(args, [args.value('server')]), {
    clusterId: cluster.id,
  });
  return login;
}

export interface ServerQuestion {
  readonly operator: Operator;
  readonly documents: PlanDocuments;
  readonly cluster: ClusterSnapshot;
  /** Absent: a node is added. */
  readonly replaced?: string;
  /** "Replace deis-3 of deis" */
  readonly title: string;
  readonly button: string;
  /** What happens besides the plan of the new server. */
  readonly sentences: readonly string[];
}

/** Asks for a server, checks it, and shows what will be changed on it. Undefined: the user cancelled. */
export async function chooseServer(question: ServerQuestion): Promise<ServerLogin | undefined> {
  const { operator, cluster, title } = question;
  const arriving = operator.servers.arriving(cluster.id);
  if (arriving !== undefined) {
    // Add Node undoes nothing, and its server may already be changed.
    const isAdd = question.replaced === undefined;
    const items = [
      { label: `$(debug-continue) Continue with ${arriving.name}`, description: describeLogin(arriving) },
      ...(isAdd ? [] : [{ label: '$(server) Choose Another Server…' }]),
    ];
    const placeHolder = `The last change was interrupted${isAdd ? '. To use another server, first remove the new node' : ''}`;
    const chosen = await choose(items, { title, placeHolder });
    if (chosen === undefined || chosen === items[0]) return chosen && arriving;
  }
  for (let before: readonly ServerLogin[] | undefined; ;) {
    const answer = await askForServers(
      { operator, purpose: { clusterId: cluster.id }, min: 1, max: 1, before },
      { title },
    );
    before = typeof answer === 'object' ? answer.value : undefined;
    const [server] = before ?? [];
    const verdict = server && (await review(question, server));
    if (verdict !== 'other') return verdict && server;
  }
}

async function review(question: ServerQuestion, server: ServerLogin): Promise<'use' | 'other' | undefined> {
  const { operator, documents, cluster, replaced, title, button, sentences } = question;
  const { obstacles, markdown } = await withProgress(`Checking ${server.name}`, (context) =>
    operator.members.previewServer(cluster.id, server, replaced, context),
  );
  const problems = obstacles.filter(({ isWarning }) => !isWarning);
  if (problems.length > 0) {
    const again = 'Check Again';
    const other = 'Choose Another Server';
    const chosen = await showWarning(
      `Can't use ${server.name}: ${count(problems.length, 'problem')}`,
      { modal: true, detail: problems.map(({ message }) => `•  ${message}`).join('\n\n') },
      again,
      other,
    );
    return chosen === again ? await review(question, server) : chosen === other ? 'other' : undefined;
  }
  const items = [
    { label: `$(check) ${button}`, description: describeLogin(server) },
    { label: '$(close) Cancel', description: 'nothing is changed' },
  ];
  const placeHolder = `See the plan below${obstacles.length === 0 ? '' : ` · ${count(obstacles.length, 'warning')}`}`;
  const plan = [`# A server for ${cluster.name}`, sentences.join(' '), markdown].join('\n\n');
  const chosen = await documents.showWhile(title, plan, () => choose(items, { title: `${title}?`, placeHolder }));
  return chosen === items[0] ? 'use' : undefined;
}

/** For the dialog before servers leave their cluster: lists the user's own software that stays on them, or only on the server of `node`. */
export const describeKept = ({ servers }: Operator, clusterId: string, node?: string): Promise<string[]> =>
  withProgress('Looking for your own containers and packages', ({ signal }) =>
    servers.findKept(clusterId, node, signal),
  );
