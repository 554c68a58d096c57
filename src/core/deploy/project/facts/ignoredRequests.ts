/** Finds what a folder asks of another host, or of a buildpack, and a deploy does not do. */
import { joinNames } from '../../../model/format';
import { parseProcfile } from '../../../parse/procfile';
import type { FolderReader } from '../../../ports/programs';
import { readOtherHosts } from './otherHosts';
import { readPins } from './pins';
import type { Instruction } from '../../dockerfile/parse';
import { neededImages, readStages } from '../../dockerfile/stages';

interface Folder {
  readonly folder: string;
  /** Where the Dockerfile is, such as `apps/web/`. */
  readonly place: string;
  readonly instructions: readonly Instruction[];
  /** What is sent. */
  readonly names: readonly string[];
}

/** Reads the files beside the Dockerfile. A missing one is empty. */
interface Files {
  read(name: string): Promise<string>;
}

const warningIf = (isDue: boolean, text: string): string[] => (isDue ? [text] : []);

async function findCommands(files: Files, types: ReadonlyMap<string, string>): Promise<string[]> {
  const asked = await readOtherHosts(files);
  const [release, processes] = [asked.release, asked.processes].map((signs) =>
    joinNames(signs.map(({ source }) => source)),
  );
  return [
    ...warningIf(
      release !== '' && !types.has('release'),
      `The command that should run before a release is ignored in ${release}. Unless deis.jsonc or App Settings has it already, put it in deis.jsonc, or in a Procfile as "release: COMMAND".`,
    ),
    ...warningIf(
      processes !== '' && [...types.keys()].every((type) => type === 'release'),
      `The processes in ${processes} are ignored. Unless deis.jsonc has them already, list them there, or in a Procfile as in "worker: COMMAND".`,
    ),
    ...warningIf(
      asked.once.length > 0 && !types.has('release'),
      'The "postdeploy" script in app.json is ignored. Run it with Run Command in App, and remove it. If every release needs it, put it in a Procfile, as "release: COMMAND".',
    ),
    ...warningIf(
      asked.health.some(({ source }) => source === 'app.json'),
      'The "healthchecks" in app.json are ignored. Set the health check in App Settings, and remove them.',
    ),
  ];
}

/** Only a wrapper script counts, and only that of the Dockerfile: the ones of base images rarely matter. */
function findEntryScript(instructions: readonly Instruction[], types: ReadonlyMap<string, string>): string[] {
  const last = readStages(instructions).at(-1)?.instructions ?? [];
  const entry = last.findLast(({ name }) => name === 'ENTRYPOINT');
  const script = entry?.rest.match(/[\w./-]+/g)?.find((word) => /entry-?point|\.sh$/i.test(word));
  // Without another command for `web`, the script is that command.
  if (script === undefined || !(types.has('web') || last.some(({ name }) => name === 'CMD'))) return [];
  const name = script.slice(script.lastIndexOf('/') + 1);
  const without = [...types].flatMap(([type, command]) => (command.includes(name) ? [] : type));
  return warningIf(
    without.length > 0,
    `The Procfile's commands replace the ENTRYPOINT, so ${script} does not run for ${joinNames(without)}. If they need it, put it before each command.`,
  );
}

async function findRuntime(files: Files, instructions: readonly Instruction[]): Promise<string[]> {
  const installs = instructions.some(({ name, rest, hereDocuments }) => {
    const lines = [rest, ...hereDocuments.flatMap((document) => document.lines)];
    return name === 'RUN' && lines.some((line) => /\b(?:apt|apk|dnf|microdnf|yum|Aptfile)\b/.test(line));
  });
  const warnings = warningIf(
    !installs && /^[ \t]*[^\s#]/m.test(await files.read('Aptfile')),
    'The Aptfile is ignored. Install its packages in the Dockerfile, with "RUN apt-get update && apt-get install -y PACKAGES" on Debian or "RUN apk add PACKAGES" on Alpine.',
  );
  const images = neededImages(readStages(instructions));
  for (const image of ['node', 'python'] as const) {
    const [pin] = await readPins(files, image);
    const tag = new RegExp(`(?:^|/)${image}:(\\d[\\d.]*)`);
    const used = images.flatMap(({ name }) => tag.exec(name)?.[1] ?? []);
    const fits = (version: string): boolean => `${version}.`.startsWith(`${pin?.version}.`);
    if (pin?.version !== undefined && used.length > 0 && !used.some(fits))
      warnings.push(
        `${pin.file} asks for version ${pin.version}, but the Dockerfile decides, and it has ${image}:${used[0] ?? ''}. Change one of them.`,
      );
  }
  return warnings;
}

/** Resolves with warnings. */
export async function findIgnoredRequests(
  folders: FolderReader,
  { folder, place, instructions, names }: Folder,
): Promise<string[]> {
  const read = async (name: string): Promise<string> => (await folders.readText(folder, name).catch(() => '')) ?? '';
  const files = { read: (name: string) => read(place + name) };
  const hasProcfile = names.includes('Procfile');
  const procfile = hasProcfile ? (await files.read('Procfile')) || (await read('Procfile')) : '';
  const types = parseProcfile(procfile);
  const misnamed = names.find(
    (name) => name.startsWith(place) && /^procfile(?:\.txt)?$/i.test(name.slice(place.length)),
  );
  // Where file names ignore case, `procfile` gets the warning about a Procfile that is not sent.
  const isUnnoticed = misnamed !== undefined && !hasProcfile && (await files.read('Procfile')) === '';
  return [
    ...warningIf(isUnnoticed, `${misnamed ?? ''} has no effect. Rename it to Procfile.`),
    ...(await findCommands(files, types)),
    ...findEntryScript(instructions, types),
    ...(await findRuntime(files, instructions)),
  ];
}
