/** What the commands for a database share. Only the primary makes and loads dumps, and a terminal may reach any node. */
import type { Readable } from 'node:stream';
import { joinNames } from '../../core/model/format';
import { OLDEST_AGENT, oldAgentsMessage } from '../../protocol';
import { urlsOf } from '../cluster/databaseLinks';
import { askPeer } from '../cluster/peers';
import { findPrimary } from '../database/primary';
import { AgentError, Refused } from '../errors';
import { readEvents } from '../system/frames';
import { SECOND } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';
import type { Operation } from './operation';

/** Returns sentences that name the additional databases, if there are any. @throws AgentError notFound, unless the app has that database now */
export function requireDatabase({ app, state }: Operation, command: string, name: string): string | undefined {
  const urls = urlsOf(app);
  const additional = [...urls.keys()].filter((each) => each !== '');
  const advice =
    additional[0] &&
    `The additional databases of ${app.name} are: ${joinNames(additional, Infinity)}. To choose one, write: deis ${command} -a ${app.name} ${additional[0]}`;
  if (urls.size === 0) {
    const owners = state.apps.filter((each) => urlsOf(each).size > 0).map((each) => each.name);
    // A restore must not be led to another app's data.
    const next =
      owners.length === 0 || command === 'pg:restore'
        ? 'Run Add Database.'
        : `These apps have one: ${joinNames(owners)}. Name one of them after -a.`;
    throw new AgentError('notFound', `${app.name} has no database in the cluster. ${next}`);
  }
  if (!urls.has(name))
    throw new AgentError(
      'notFound',
      `${app.name} has no database ${name === '' ? 'of its own' : `named ${name}`}. ${advice ?? 'Leave out the name.'}`,
    );
  return advice;
}

interface Question {
  readonly command: string;
  /** The oldest agent that answers it. */
  readonly version: number;
  readonly path: string;
  readonly query: unknown;
  readonly body?: Readable;
  /** Follows the message of the primary's error. */
  readonly afterError?: string;
  /** Ends the sentence that says that the primary has stopped answering. */
  readonly afterSilence: string;
}

/** Passes the primary's events on, until it is done. */
export async function askPrimary({ agent, stream, state }: Operation, question: Question): Promise<void> {
  const { command, version, path, query, body, afterError = '', afterSilence } = question;
  const primary = await findPrimary(agent.peers.living);
  if ((agent.peers.lastReport(primary)?.agentVersion ?? OLDEST_AGENT) < version)
    throw new AgentError('oldAgents', oldAgentsMessage(command, "the database's primary"));
  const options = {
    // With keep-alive, the primary can refuse a request while its body is still on the way.
    headers: { authorization: state.cluster?.secret ?? '', ...(body && { connection: 'keep-alive' }) },
    ...(body && { method: 'POST' as const, body }),
    signal: stream.signal,
    // While a write is stuck, Node waits twice this long.
    idleMs: (body === undefined ? 30 : 20) * SECOND,
    waitsForReader: true,
  };
  try {
    for await (const event of readEvents(await askPeer(primary, path, { query: JSON.stringify(query) }, options))) {
      if (event.event === 'error' && event.refusals !== undefined) throw new Refused(event.refusals);
      if (event.event === 'error') throw new AgentError(event.code, event.message + afterError);
      if (event.event === 'done') return;
      if (event.event !== 'alive') stream.send(event);
      await stream.drained();
    }
  } catch (error) {
    if (error instanceof AgentError) throw error;
    reportIfUnexpected(error);
  }
  throw new AgentError('interrupted', `The database's primary has stopped answering, ${afterSilence}`);
}
