/** Makes the image of a release, and copies it to the nodes. It changes nothing that runs. */
import { joinPublicFiles } from '../../core/deploy/source/publicValues';
import { mayReachBuild } from '../../core/model/buildValues';
import { joinNames } from '../../core/model/format';
import type { PlannedApp } from '../../core/model/keptPlan';
import type { Input } from '../../protocol';
import { settingsOf, type Build, type ReleaseData } from '../cluster/records';
import { stagedName, type Source } from '../deploy/builder';
import { senderOf, settlePublicFiles } from '../deploy/keptPublicValues';
import { inspectImage, untagImage } from '../docker/images';
import type { Stream } from '../stream';
import { reportIfUnexpected } from '../system/unexpected';
import type { Agent } from './agent';
import { BaseMover } from './baseMover';
import type { Change } from './change';
import { configForBuild } from './databaseValues';
import { checkRoom, checkRoomBesideBase, waitForCopies } from './distribute';
import { isChosenCommand } from './releaseCommand';
import { describeBuild, withCommands } from './releases';
import { untilRolledBack } from './stopBuild';
import { AgentError } from '../errors';

export type BuildInput = Input<'deployArchive'> | Input<'deployImage'>;

/** Leaves the image under `stagedName(id)`. */
async function makeImage(
  agent: Agent,
  stream: Stream,
  input: BuildInput,
  { id, old, data, edit }: Change,
  onBase: (digest: string) => void,
): Promise<Source & Pick<Build, 'publicFiles' | 'publicSenders'>> {
  if ('image' in input) return await agent.builder.pull(stream, id, input);
  if (old.builtOn !== agent.address) await edit((app) => ({ ...app, builtOn: agent.address }));
  const listed = settingsOf(old).buildValues;
  const { config, leftOut } = configForBuild(data);
  const missed = leftOut.filter((name) => mayReachBuild(name, listed));
  if (missed.length > 0)
    stream.send({
      event: 'warning',
      text: `The build does not get ${joinNames(missed)}, because references to a database are resolved only when the app runs.`,
    });
  // Version 0.6.0 of the extension sends only the joined values.
  const sent = input.publicFiles ?? { '.env': input.publicValues ?? {} };
  const { notes, warnings, ...kept } = settlePublicFiles(sent, senderOf(input.commit, stream.by), data.build);
  for (const text of notes) stream.send({ event: 'output', text });
  for (const text of warnings) stream.send({ event: 'warning', text });
  const values = {
    config,
    listed,
    fromFiles: joinPublicFiles(kept.publicFiles),
    publicHashes: data.build?.publicHashes,
  };
  return { ...(await agent.builder.build(stream, id, input, values, onBase)), ...kept };
}

/** `base` is the tag of the image's base, if the nodes have got that ahead of it. */
async function buildAndCopy(
  agent: Agent,
  stream: Stream,
  input: BuildInput,
  change: Change,
  planned: PlannedApp | undefined,
): Promise<{ data: ReleaseData & { build: Build }; base: string | undefined }> {
  const { id, old, edit } = change;
  const mover = new BaseMover(agent, change, stream.signal);
  try {
    // An image that an earlier deploy has left must not take the room for this one.
    if (old.prepared !== undefined) await edit((app) => ({ ...app, prepared: undefined }));
    await agent.builder.makeRoom();
    checkRoom(agent, 0);
    const source = await makeImage(agent, stream, input, change, (digest) => mover.start(digest));
    const image = await inspectImage(stagedName(id));
    const { build, warnings } = describeBuild(image, withCommands(source, image, old), input.port);
    const { tag } = build;
    for (const text of warnings) stream.send({ event: 'warning', text });

    stream.send({ event: 'step', step: 'copy', text: 'Storing the image' });
    const base = await mover.finish();
    if (!agent.images.stored.has(tag)) await checkRoomBesideBase(agent, image.Size, base);
    const claim = () => edit((app) => ({ ...app, change: app.change && { ...app.change, tag } }));
    await agent.images.add(stagedName(id), tag, claim, stream.signal);
    await waitForCopies(agent, stream, old.name, tag);

    const isReleaseChosen =
      source.procfile?.has('release') !== true && isChosenCommand(build.releaseCommand ?? '', planned);
    const { publicFiles, publicSenders, publicHashes } = source;
    const ofFolder =
      'image' in input
        ? {}
        : {
            schemaHash: input.schemaHash,
            origin: input.origin,
            publicFiles,
            publicSenders,
            publicHashes,
            commit: input.commit,
          };
    return {
      data: { ...change.data, build: { ...build, ...ofFolder, isReleaseChosen, stopSeconds: planned?.stopSeconds } },
      base: base?.tag,
    };
  } finally {
    await mover.finish();
    // The builder removes it later if this fails.
    await untagImage(stagedName(id)).catch(reportIfUnexpected);
  }
}

export const overtaken = (app: string): AgentError =>
  new AgentError('busy', `${app} has had another deploy or a rollback since this one began. Deploy again.`);

export async function buildRelease(
  agent: Agent,
  stream: Stream,
  input: BuildInput,
  change: Change,
  planned: PlannedApp | undefined,
): ReturnType<typeof buildAndCopy> {
  const { app, replacesImage } = input;
  if (replacesImage !== undefined && replacesImage !== (change.old.releases[0]?.tag ?? '')) throw overtaken(app);
  return await untilRolledBack(agent, { app, id: change.id, signal: stream.signal }, (signal) =>
    buildAndCopy(agent, { ...stream, signal }, input, change, planned),
  );
}
