/**
 * An agent before version 5 runs the `push` of Drizzle or Prisma at every release, also on a database with rows. One of version 5 does so if
 * the user has edited the command. A release that would run it is refused.
 */
import * as v from 'valibot';
import { splitCommand } from '../../../core/model/appSettings';
import { interactivePushOf, isPlannedPush } from '../../../core/model/releaseCommands';
import { parseReply } from '../../../core/parse/reply';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { exitFailure } from '../../../core/ssh/command';
import type { Input, NodeStatus, StreamName } from '../../../protocol';
import { PLAN_VERSION, PREPARE_VERSION } from '../../../protocol/deploy/keptPlan';
import { AgentFailure, callAgent, runStream } from '../client/oneNode';

const Configs = v.tuple([v.object({ Spec: v.object({ Labels: v.record(v.string(), v.string()), Data: v.string() }) })]);
const Record = v.object({
  releases: v.array(v.object({ id: v.string(), version: v.number(), tag: v.optional(v.string()) })),
});
const Release = v.object({ build: v.optional(v.object({ releaseCommand: v.optional(v.string()) })) });

async function readConfig({ signal }: Run, node: NodeConnection, name: string) {
  const command = ['sudo', 'docker', 'config', 'inspect', name];
  const ended = await node.exec(command, { signal });
  if (ended.exitCode !== 0) throw exitFailure(node, command, ended);
  return parseReply(Configs, ended.stdout, 'a record of the app')[0].Spec;
}

/** Old agents have no call for it, but their records no longer change their form. */
async function readStoredCommand(
  run: Run,
  node: NodeConnection,
  app: string,
  version: number | undefined,
): Promise<string> {
  const { Labels } = await readConfig(run, node, `deis.app.${app}`);
  const { releases } = parseReply(Record, Labels['deis.record'] ?? '', 'the record of the app');
  const release = releases.find((each) => version === undefined || each.version === version);
  if (release?.tag === undefined) return '';
  const { Data } = await readConfig(run, node, `deis.release.${release.id}`);
  return parseReply(Release, Buffer.from(Data, 'base64').toString(), 'a release').build?.releaseCommand ?? '';
}

interface Change {
  readonly app: string;
  /** Without it, the change is a deploy, which takes the command from the app's settings. */
  readonly keepsImage?: boolean;
  /** The app has rows although it has no release, because it is being restored. */
  readonly isRestored?: boolean;
  /** That of a rollback. */
  readonly version?: number | undefined;
}

/** @throws AgentFailure oldAgents */
export async function refusePushByOldAgent(
  run: Run,
  node: NodeConnection,
  { agent }: NodeStatus,
  { app, keepsImage = false, isRestored = false, version }: Change,
): Promise<void> {
  if (agent.version >= PREPARE_VERSION) return;
  const found = (await callAgent(node, 'apps', {}, run.signal)).apps.find(({ name }) => name === app);
  if (found === undefined || (Object.keys(found.scale).length === 0 && !isRestored)) return;
  const inSettings = new Map(found.settings?.commands?.map(splitCommand)).get('release') ?? '';
  const command = keepsImage ? await readStoredCommand(run, node, app, version) : inSettings;
  const isKnown = agent.version >= PLAN_VERSION && isPlannedPush(command);
  // Any other is from the Procfile, where the user wants it to run.
  const mayBeChosen = command === inSettings || isPlannedPush(command) || version !== undefined;
  if (interactivePushOf(command) === undefined || isKnown || !mayBeChosen) return;
  throw new AgentFailure(
    'oldAgents',
    `The cluster's agents are old, and would push the schema of ${app} over its data, which can change or drop it. Run Update Nodes, then try again.`,
  );
}

/** The same for a stream that may release the app's current image again, or the one of a backup. */
export async function refusePushInStream(
  run: Run,
  node: NodeConnection,
  status: NodeStatus,
  name: StreamName,
  input: object,
): Promise<void> {
  const { app, starts, skipReleaseCommand } = input as Partial<Input<'finishAppRestore'>>;
  if (app === undefined || name === 'endPause' || status.agent.version >= PREPARE_VERSION) return;
  if (name !== 'finishAppRestore') await refusePushByOldAgent(run, node, status, { app, keepsImage: true });
  if (starts !== true || (skipReleaseCommand === true && status.agent.version >= PLAN_VERSION)) return;
  // This stores the app's settings, and can be repeated.
  await runStream(
    node,
    'finishAppRestore',
    { ...(input as Input<'finishAppRestore'>), starts: false },
    { signal: run.signal },
  );
  await refusePushByOldAgent(run, node, status, { app, isRestored: true });
}
