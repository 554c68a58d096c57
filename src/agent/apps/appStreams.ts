import { mayReachBuild } from '../../core/model/buildValues';
import { joinNames } from '../../core/model/format';
import type { Agent } from './agent';
import { settingsOf, type AppRecord, readState } from '../cluster/records';
import { inspectImage, untagImage } from '../docker/images';
import { AgentError } from '../errors';
import { stagedName, type Source } from '../deploy/builder';
import { BaseMover } from './baseMover';
import { checkRoom, checkRoomBesideBase, waitForCopies } from './distribute';
import type { Stream } from '../stream';
import type { Input, Result } from '../../protocol';
import { changeApp, type Change } from './change';
import { forAllAgents } from './healthOfRelease';
import { refuseSqlite, warnOfUploads } from './folderMount';
import { describeBuild, warnOfTypes, withCommands, withRelease, withRestart } from './releases';
import { REFERENCES_VERSION } from '../../protocol/database/apps';
import { requireAgents } from '../cluster/versions';
import { checkValues, configForBuild, withValues } from './databaseValues';
import { announceJob, jobsOf, warnOfLostJobs, type AppJob } from '../jobs/definitions/describeJobs';
import { plannedApp } from '../../core/model/keptPlan';
import { patiently } from '../docker/api';
import { findPlan } from './keptPlans';
import { isChosenCommand } from './releaseCommand';
import { reportIfUnexpected } from '../system/unexpected';

type Released = Promise<Result<'deployArchive'>>;

interface PushedCommit {
  readonly commit: string;
  /** Runs once the app is locked, so that no other push can come between. Throws to refuse the push. */
  readonly check: (app: AppRecord) => void;
}

/** `make` leaves the image under `stagedName(id)`. */
async function deploy(
  agent: Agent,
  stream: Stream,
  { push, ...input }: Input<'deployArchive'> & { readonly push?: PushedCommit | undefined },
  make: (change: Change, onBase: (digest: string) => void) => Promise<Source>,
): Released {
  let scheduled: AppJob[] = [];
  const released = await changeApp(agent, stream, { ...input, what: 'deploy' }, async (change) => {
    const { id, old, edit } = change;
    const warn = (text: string): void => stream.send({ event: 'warning', text });
    push?.check(old);
    const mover = new BaseMover(agent, change, stream.signal);
    try {
      await agent.builder.makeRoom();
      checkRoom(agent, 0);
      const source = await make(change, (digest) => mover.start(digest));
      const image = await inspectImage(stagedName(id));
      const { build, warnings } = describeBuild(image, withCommands(source, image, old), input.port, old.folder?.path);
      const { tag } = build;
      warnings.forEach(warn);

      stream.send({ event: 'step', step: 'copy', text: 'Storing the image' });
      const base = await mover.finish();
      if (!agent.images.stored.has(tag)) await checkRoomBesideBase(agent, image.Size, base);
      const claim = () => edit((app) => ({ ...app, change: app.change && { ...app.change, tag } }));
      await agent.images.add(stagedName(id), tag, claim, stream.signal);
      await waitForCopies(agent, stream, old.name, tag);

      const planned = plannedApp(findPlan(await patiently(readState), old.name), old.name);
      const isReleaseChosen =
        source.procfile?.has('release') !== true && isChosenCommand(build.releaseCommand ?? '', planned);
      const data = forAllAgents(agent, stream, {
        ...change.data,
        build: { ...build, isReleaseChosen, schemaHash: input.schemaHash, stopSeconds: planned?.stopSeconds },
      });
      const app = withRelease(
        { ...old, base: base?.tag, formerScale: { ...input.counts, ...old.formerScale } },
        id,
        `Deploy ${input.source ?? tag.slice(0, 7)}`,
        data,
        push?.commit,
      );
      warnOfTypes(old.scale, app.scale).forEach(warn);
      warnOfLostJobs(old, app).forEach(warn);
      warnOfUploads(app, input.uploads).forEach(warn);
      scheduled = jobsOf(app);
      return { app, data };
    } finally {
      await mover.finish();
      // The builder removes it later if this fails.
      await untagImage(stagedName(id)).catch(reportIfUnexpected);
    }
  });
  for (const each of scheduled) stream.send({ event: 'output', text: announceJob(each, Date.now()) });
  return released;
}

export const deployArchive = (
  agent: Agent,
  stream: Stream,
  input: Input<'deployArchive'>,
  push?: PushedCommit,
): Released =>
  deploy(agent, stream, { ...input, push }, async ({ id, old, data, edit }, onBase) => {
    if (old.builtOn !== agent.address) await edit((app) => ({ ...app, builtOn: agent.address }));
    const listed = settingsOf(old).buildValues;
    const { config, leftOut } = configForBuild(data);
    const missed = leftOut.filter((name) => mayReachBuild(name, listed));
    if (missed.length > 0)
      stream.send({
        event: 'warning',
        text: `The build does not get ${joinNames(missed)}, because references to a database are resolved only when the app runs.`,
      });
    const values = { config, listed, fromFiles: input.publicValues ?? {} };
    return await agent.builder.build(stream, id, input, values, onBase);
  });

export const deployImage = (agent: Agent, stream: Stream, input: Input<'deployImage'>): Released =>
  deploy(agent, stream, { ...input, source: input.source ?? input.image }, ({ id }) =>
    agent.builder.pull(stream, id, input),
  );

export const setConfig = (agent: Agent, stream: Stream, input: Input<'setConfig'>): Released =>
  changeApp(agent, stream, { ...input, what: 'config' }, ({ id, old, data: before }) => {
    for (const text of checkValues(old, before, input.values)) stream.send({ event: 'warning', text });
    if (old.folder !== undefined) refuseSqlite(old.folder.path, input.values);
    const changed = withValues(before, input.values);
    if (changed === undefined) return undefined;
    const { data, summary } = changed;
    // An older agent would pass the reference to the app as text.
    if (data.templates?.some((name) => data.config[name] !== before.config[name]) === true)
      requireAgents(agent, REFERENCES_VERSION, 'A reference to a database');
    const stale = Object.keys(input.values).filter(
      (name) => mayReachBuild(name, settingsOf(old).buildValues) && before.config[name] !== data.config[name],
    );
    if (data.build !== undefined && stale.length > 0)
      stream.send({
        event: 'warning',
        text: `The image was built before this change of ${joinNames(stale)}, so a new deploy is needed.`,
      });
    return { app: withRelease(old, id, summary, data), data, skipsReleaseCommand: input.skipReleaseCommand };
  });

function checkTypes({ name, scale }: AppRecord, types: readonly string[]): void {
  const known = Object.keys(scale);
  if (known.length === 0) throw new AgentError('notFound', `${name} has no image yet. Deploy it first.`);
  const unknown = types.find((type) => !known.includes(type));
  if (unknown !== undefined)
    throw new AgentError('notFound', `${name} has no process type ${unknown}. It has: ${joinNames(known)}.`);
}

export const scale = (agent: Agent, stream: Stream, input: Input<'scale'>): Released =>
  changeApp(agent, stream, { ...input, what: 'scale' }, ({ old, data }) => {
    checkTypes(old, Object.keys(input.counts));
    return { app: { ...old, scale: { ...old.scale, ...input.counts } }, data };
  });

export const restart = (agent: Agent, stream: Stream, input: Input<'restart'>): Released =>
  changeApp(agent, stream, { ...input, what: 'restart' }, ({ old, data }) => {
    const types = input.type === undefined ? Object.keys(old.scale) : [input.type];
    checkTypes(old, types);
    return { app: withRestart(old, types), data };
  });
