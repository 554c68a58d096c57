import { lineFailure } from '../../core/apps/buildFailure';
import { findProblem, parseDockerfile, type Instruction } from '../../core/apps/dockerfile';
import { readPorts } from '../../core/apps/exposedPorts';
import type { FolderReader, PackedFolder } from '../../core/ports/deployTools';

/** Makes a folder ready for `deployArchive`: in the editor, and on a node after a git push. */
export async function packFolder(
  folders: FolderReader,
  { folder, dockerfile }: { readonly folder: string; readonly dockerfile: string },
  signal: AbortSignal,
  warn: (text: string) => void,
): Promise<{ packed: PackedFolder; port: number | undefined; instructions: readonly Instruction[] }> {
  const instructions = parseDockerfile(dockerfile);
  const problem = findProblem(instructions);
  if (problem !== undefined) throw lineFailure(problem);
  const packed = await folders.pack(folder, signal);
  if (!packed.names.includes('Procfile') && (await folders.readText(folder, 'Procfile')) !== undefined)
    warn('the Procfile is not sent, so it has no effect. Check .dockerignore and the case of its name.');
  // The image does not tell its own EXPOSE from that of its base.
  return { packed, instructions, port: readPorts(dockerfile, true).port };
}
