/** Makes the image of a release, and copies it to the nodes. It changes nothing that runs. */
import { numbersOf } from '../../../core/deploy/file/changes';
import { APP_FILE, fieldId, ifSaved } from '../../../core/model/apps/appFile';
import { splitCommand, type AppSettings } from '../../../core/model/apps/appSettings';
import { joinPublicFiles } from '../../../core/deploy/source/publicVariables';
import { mayReachBuild } from '../../../core/model/apps/buildVariables';
import { joinNames } from '../../../core/model/format';
import type { PlannedApp } from '../../../core/model/deploys/keptPlan';
import type { ArchiveInput, ImageInput } from '../../../protocol';
import { settingsOf } from '../../cluster/appRecord';
import type { Build, ReleaseData } from '../../cluster/releaseRecord';
import { stagedName, type Source } from '../../deploy/builder';
import { refuseHiddenEdits, senderOf, settlePublicFiles } from '../../deploy/keptPublicVariables';
import { inspectImage, untagImage } from '../../docker/images';
import { parseAppJson } from '../../jobs/definitions/appJson';
import type { Stream } from '../../stream';
import { reportIfUnexpected } from '../../system/unexpected';
import type { Agent } from '../agent';
import { BaseMover } from './baseMover';
import type { Change } from '../changes/change';
import { sayIfReplaced } from '../changes/commandSource';
import { configForBuild } from '../variables/databaseVariables';
import { checkRoom, checkRoomBesideBase, waitForCopies } from './distribute';
import { isChosenCommand } from '../changes/releaseCommand';
import { describeBuild, listFileSecrets, withCommands } from '../releases/releases';
import { untilRolledBack } from '../changes/stopBuild';
import { AgentError } from '../../errors';

type BuildInput = ArchiveInput | ImageInput;

/** What a plan or a deis.jsonc says about the app. */
interface Declared {
  readonly planned: PlannedApp | undefined;
  readonly record?: Build['record'];
}

/** A command that deis.jsonc declares comes before the Procfile's. */
function withoutDeclaredCommands<T extends Source>(source: T, record: Build['record'], { commands }: AppSettings): T {
  const declared = commands
    .map((line) => splitCommand(line)[0])
    .filter((type) => record?.fields[fieldId('command', type)] !== undefined);
  return {
    ...source,
    procfile: source.procfile && new Map([...source.procfile].filter(([type]) => !declared.includes(type))),
  };
}

const warnOfTypesWithoutCommand = (record: Build['record'], { commands }: Build): string[] =>
  Object.entries(numbersOf(record?.fields ?? {}, 'count'))
    .filter(([type, count]) => type !== 'web' && count > 0 && !Object.hasOwn(commands, type))
    .map(
      ([type]) => `No ${type} process runs, because neither ${APP_FILE} nor a Procfile has a command for that type.`,
    );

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
  // Version 0.6.0 of the extension sends only the joined variables.
  const sent = input.publicFiles ?? { '.env': input.publicValues ?? {} };
  const sender = senderOf(input.commit, stream.by);
  const { notes, warnings, ...kept } = settlePublicFiles(sent, sender, data.build, input.unreadableFiles);
  refuseHiddenEdits(sent, sender, kept.publicFiles, config, data.build);
  for (const text of notes) stream.send({ event: 'output', text });
  for (const text of warnings) stream.send({ event: 'warning', text });
  const values = {
    config,
    listed,
    fromFiles: joinPublicFiles(kept.publicFiles),
    publicHashes: data.build?.publicHashes,
    // Without the cluster's record, this build gets caches of its own.
    clusterSecret: agent.view.known.state.cluster?.secret ?? id,
  };
  return { ...(await agent.builder.build(stream, id, input, values, onBase)), ...kept };
}

/** `base` is the tag of the image's base, if the nodes have got that ahead of it. */
async function buildAndCopy(
  agent: Agent,
  stream: Stream,
  input: BuildInput,
  change: Change,
  { planned, record = change.data.build?.record }: Declared,
): Promise<{ data: ReleaseData & { build: Build }; base: string | undefined }> {
  const { id, old, edit } = change;
  const appJson = parseAppJson(('appJson' in input ? input.appJson : undefined) ?? '');
  const mover = new BaseMover(agent, change, stream.signal);
  try {
    // An image that an earlier deploy has left must not take the room for this one.
    if (old.prepared !== undefined) await edit((app) => ({ ...app, prepared: undefined }));
    await agent.builder.makeRoom();
    checkRoom(agent, 0);
    const made = await makeImage(agent, stream, input, change, (digest) => mover.start(digest));
    const source = withoutDeclaredCommands(made, record, settingsOf(old));
    const image = await inspectImage(stagedName(id));
    const { build, warnings } = describeBuild(image, withCommands(source, image, old), input.port, appJson.jobs);
    const { tag } = build;
    sayIfReplaced(stream, source.procfile?.get('web'), image, change.data.build);
    for (const text of [...appJson.warnings, ...warnings, ...warnOfTypesWithoutCommand(ifSaved(record), build)])
      stream.send({ event: 'warning', text });

    stream.send({ event: 'step', step: 'copy', text: 'Storing the image' });
    const base = await mover.finish();
    if (!agent.images.stored.has(tag)) await checkRoomBesideBase(agent, image.Size, base);
    const claim = () => edit((app) => ({ ...app, change: app.change && { ...app.change, tag } }));
    await agent.images.add(stagedName(id), tag, claim, stream.signal);
    await waitForCopies(agent, stream, old.name, tag);

    const isReleaseChosen =
      source.procfile?.has('release') !== true &&
      (record?.fields[fieldId('command', 'release')] !== undefined ||
        isChosenCommand(build.releaseCommand ?? '', planned));
    const stopSeconds = record === undefined ? planned?.stopSeconds : numbersOf(record.fields, 'stop');
    const formerSecrets = listFileSecrets(change.data);
    const { publicFiles, publicSenders, publicHashes } = source;
    const ofFolder =
      'image' in input
        ? { pulled: input.image }
        : {
            schemaHash: input.schemaHash,
            scheduler: input.scheduler,
            origin: input.origin,
            publicFiles,
            publicSenders,
            publicHashes,
            commit: input.commit,
          };
    const ofLines = build.releaseCommand?.includes('\n') === true && { endsAtFailingLine: true };
    return {
      data: {
        ...change.data,
        build: { ...build, ...ofFolder, ...ofLines, isReleaseChosen, stopSeconds, record, formerSecrets },
      },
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
  declared: Declared,
): ReturnType<typeof buildAndCopy> {
  const { app, replacesImage } = input;
  if (replacesImage !== undefined && replacesImage !== (change.old.releases[0]?.tag ?? '')) throw overtaken(app);
  return await untilRolledBack(agent, { app, id: change.id, signal: stream.signal }, (signal) =>
    buildAndCopy(agent, { ...stream, signal }, input, change, declared),
  );
}
