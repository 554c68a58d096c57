/** Sends requests to the agent of one node, and reads its replies. */
import { Readable } from 'node:stream';
import * as v from 'valibot';
import {
  CALL_PATH,
  CALLS,
  type CallName,
  encodeRequest,
  type ErrorCode as Reason,
  type Input,
  needOf,
  oldAgentsMessage,
  STREAM_COMMAND,
  STREAM_INTERRUPTED,
  STREAM_PATH,
  AgentEvent,
  type StreamName,
  STREAMS,
  type NodeStatus,
  type Result,
  SOCKET_PATH,
} from '../../../protocol';
import { CALL_MS, type CallDeclaration, type Need } from '../../../protocol/declaration';
import type { Diagnosis } from '../../../core/deploy/diagnosis/rule';
import { ClusterError, type ErrorFacts } from '../../../core/model/errors';
import { Redactor } from '../../../core/hiding/redact';
import { exitFailure } from '../../../core/ssh/command';
import { badReply, parseReply } from '../../../core/parse/reply';
import { addSlowToRecover } from '../../../core/steps/retry';
import type { ExecOptions, NodeConnection } from '../../../core/ports/nodeConnection';
import { sendOnce } from './sharedReplies';
import { describeRefusals } from '../../../core/model/gate';

declare module '../../../core/model/errors' {
  interface PlatformErrorCodes {
    /** This node's agent is down or reaches no leader. */
    readonly swarmUnavailable: true;
    readonly registryLoginRejected: true;
  }
}

addSlowToRecover('swarmUnavailable');

const FACTS: Readonly<Record<Reason, ErrorFacts>> = {
  invalidInput: { code: 'invalidInput' },
  notFound: { code: 'notFound', remedy: 'refresh' },
  taken: { code: 'invalidInput' },
  busy: { code: 'locked', remedy: 'refresh' },
  noQuorum: { code: 'swarmUnavailable', remedy: 'refresh' },
  notMember: { code: 'swarmUnavailable', remedy: 'refresh' },
  agentDown: { code: 'swarmUnavailable', remedy: 'repairCluster' },
  incompatible: { code: 'commandFailed', remedy: 'repairCluster' },
  oldAgents: { code: 'commandFailed', remedy: 'updateAgents' },
  diskFull: { code: 'diskTooSmall' },
  buildFailed: { code: 'buildFailed' },
  pullFailed: { code: 'downloadFailed' },
  loginRejected: { code: 'registryLoginRejected' },
  releaseCommandFailed: { code: 'commandFailed' },
  unhealthy: { code: 'unitFailed' },
  interrupted: { code: 'commandFailed' },
  failed: { code: 'commandFailed' },
};

/** `lines` are the last output lines of the build, the command or the processes that failed. */
export class AgentFailure extends ClusterError {
  /** Messages quote them, and an app may print its database's URL. So they are redacted. */
  readonly lines: readonly string[];

  constructor(
    readonly reason: Reason,
    message: string,
    lines: readonly string[] = [],
    readonly hasNoPort = false,
    /** The agent's own, if `lines` no longer show the cause. */
    readonly diagnosis?: Diagnosis,
  ) {
    super(message, FACTS[reason]);
    this.lines = lines.length === 0 ? [] : new Redactor().redact(lines.join('\n')).split('\n');
  }
}

export const failedWith = (error: unknown, ...reasons: Reason[]): error is AgentFailure =>
  error instanceof AgentFailure && reasons.includes(error.reason);

/** The agent's longest line is an error with its last lines. */
const MAX_LINE = 2 ** 22;

const replyOf = (node: NodeConnection): string => `the reply of the agent on ${node.endpoint.name}`;

/** The result in the last event of a call or a stream. */
function resultOf(node: NodeConnection, event: AgentEvent, schema: v.GenericSchema): unknown {
  if (event.event === 'error' && event.refusals !== undefined) {
    const { refusals } = event;
    throw Object.assign(new AgentFailure(event.code, describeRefusals(refusals, 'api')), { refusals });
  }
  if (event.event === 'error')
    throw new AgentFailure(event.code, event.message, event.lines, event.hasNoPort, event.diagnosis);
  const parsed = v.safeParse(schema, event.event === 'done' ? event.result : undefined);
  if (parsed.success) return parsed.output;
  // The value is left out: it may be a secret.
  throw badReply(replyOf(node), `${v.getDotPath(parsed.issues[0]) ?? 'its result'} is not valid`);
}

/** An old agent can only say that it does not know the request. */
const explainRefusal =
  (node: NodeConnection, { feature }: Need) =>
  (error: unknown): never => {
    if (!failedWith(error, 'incompatible')) throw error;
    throw new AgentFailure('oldAgents', oldAgentsMessage(feature, node.endpoint.name));
  };

/** Asks the agent of this node. */
export const callAgent = <Name extends CallName>(
  node: NodeConnection,
  name: Name,
  input: Input<Name>,
  signal?: AbortSignal,
): Promise<Result<Name>> =>
  sendOnce(node, name, input, () =>
    sendCall(node, name, input, signal).catch(explainRefusal(node, needOf(name, input))),
  );

async function sendCall<Name extends CallName>(
  node: NodeConnection,
  name: Name,
  input: Input<Name>,
  signal?: AbortSignal,
): Promise<Result<Name>> {
  const { timeoutMs = CALL_MS, result }: CallDeclaration = CALLS[name];
  const { body } = await node
    .request({
      target: { socketPath: SOCKET_PATH, opensAhead: true },
      method: 'POST',
      path: CALL_PATH,
      body: { contentType: 'application/json', text: encodeRequest(name, input, undefined, node.approver?.consent) },
      timeoutMs,
      ...(signal === undefined ? {} : { signal }),
    })
    .catch((error: unknown) => {
      // Nothing listens on the socket, or the agent has stopped during the call.
      if (!ClusterError.is(error, 'commandFailed', 'badReply')) throw error;
      throw new AgentFailure('agentDown', `The agent on ${node.endpoint.name} does not answer. Run Repair Cluster.`);
    });
  return resultOf(node, parseReply(AgentEvent, body, replyOf(node)), result) as Result<Name>;
}

export const readStatus = (node: NodeConnection, signal?: AbortSignal): Promise<NodeStatus> =>
  callAgent(node, 'status', {}, signal);

/** The status of a node that has quorum. */
export async function readStatusInQuorum(node: NodeConnection, signal?: AbortSignal): Promise<NodeStatus> {
  const status = await readStatus(node, signal);
  if (status.hasQuorum) return status;
  throw new AgentFailure(
    'noQuorum',
    `${node.endpoint.name} can't reach a Swarm leader. Check the nodes, then try again.`,
  );
}

export type Progress = Exclude<AgentEvent, { event: 'alive' | 'done' | 'error' }>;

export const onOutput =
  (use: (text: string) => void) =>
  (event: Progress): void => {
    if (event.event === 'output') use(event.text);
  };

/** For a stream that sends a file as `output` events in base64. */
export const decodeTo = (write: (chunk: Buffer) => void) => onOutput((text) => write(Buffer.from(text, 'base64')));

export interface StreamOptions {
  /** Cancels the stream. */
  readonly signal: AbortSignal;
  /** The bytes that follow the request, such as a folder or a dump. */
  readonly archive?: Readable;
  readonly onEvent?: (event: Progress) => void;
  /** The name of this computer, for a stream that may make a release. */
  readonly by?: string | undefined;
}

/** The streams of a deploy. Starting their relay would cost each two round trips and a process of Node.js. */
const WITHOUT_RELAY: readonly StreamName[] = ['prepareArchive', 'prepareImage', 'releasePrepared'];

/** Runs a stream on this node, without a time limit. */
export async function runStream<Name extends StreamName>(
  node: NodeConnection,
  name: Name,
  input: Input<Name>,
  { archive, by, ...options }: StreamOptions,
): Promise<Result<Name>> {
  const request = encodeRequest(name, input, by, node.approver?.consent);
  async function* withArchive(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    yield Buffer.from(request);
    yield* chunks;
  }
  const stdin =
    archive === undefined
      ? { stdin: request }
      : { stdinStream: Readable.from(withArchive(archive), { objectMode: false }) };
  const relay = WITHOUT_RELAY.includes(name) && { relaysTo: { socketPath: SOCKET_PATH, path: STREAM_PATH } };
  try {
    const send = () =>
      runProgram(node, STREAM_COMMAND, STREAMS[name].result, {
        ...options,
        ...stdin,
        ...relay,
        timeoutMs: Infinity,
      }).catch(explainRefusal(node, needOf(name, input)));
    return (await sendOnce(node, name, input, send)) as Result<Name>;
  } finally {
    archive?.destroy();
  }
}

/** Runs a command of the agent that prints events. */
export async function runProgram(
  node: NodeConnection,
  command: readonly string[],
  result: v.GenericSchema,
  { onEvent, ...options }: Omit<StreamOptions, 'archive'> & ExecOptions,
): Promise<unknown> {
  const broken = new AbortController();
  let last: AgentEvent | undefined;
  let rest = '';
  let hasBegun = false;
  const onStdout = (text: string): void => {
    try {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      if (rest.length > MAX_LINE) throw badReply(replyOf(node), 'a line is too long');
      for (const line of lines) {
        // On a server of the user, the login's own scripts may print first.
        hasBegun ||= line.startsWith('{');
        if (!hasBegun) continue;
        const event = parseReply(AgentEvent, line, replyOf(node));
        if (event.event === 'done' || event.event === 'error') last ??= event;
        else if (event.event === 'warning' && event.gate && node.approver)
          node.approver.warn({ ...event.gate, text: event.text });
        else if (event.event !== 'alive') onEvent?.(event);
      }
    } catch (error) {
      // An error thrown in this callback would reach the SSH library instead of the caller.
      broken.abort(error);
    }
  };
  const signal = AbortSignal.any([options.signal, broken.signal]);
  const ended = await node
    .exec(command, { ...options, signal, onStdout })
    .catch((error: unknown) => {
      throw ClusterError.is(error, 'badReply') ? new AgentFailure('interrupted', STREAM_INTERRUPTED) : error;
    })
    .finally(() => broken.signal.throwIfAborted());
  if (last === undefined) throw exitFailure(node, command, ended);
  return resultOf(node, last, result);
}
