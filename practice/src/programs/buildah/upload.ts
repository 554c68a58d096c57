import type { BuildContext, ContextFile } from '../../daemons/docker/build/buildContext';
import { ContextError, readContext } from '../../daemons/docker/build/readContext';
import { insideOf } from '../../node/inside';
import { inputOf } from '../docker/build';
import type { ProgramContext } from '../program';

const UPLOAD = /^tar -x -f - -C (\/var\/tmp\/deis-build-\S+)$/;
const LISTING = 'listing.json';

interface Listing {
  readonly files: readonly [string, ContextFile][];
  readonly folders: readonly string[];
}

/** The folder that this command unpacks the upload of a build into. */
export const uploadFolder = (words: readonly string[]): string | undefined => UPLOAD.exec(words.join(' '))?.[1];

/** The shell's tar would take minutes for a real project. As for Docker, only a list of the files is kept. */
export async function receiveUpload(context: ProgramContext, folder: string): Promise<number> {
  try {
    const { files, folders } = (await readContext(inputOf(context), () => false)).context;
    const listing: Listing = { files: [...files], folders: [...folders] };
    insideOf(context.host).tree.write(`${folder}/${LISTING}`, JSON.stringify(listing));
    return 0;
  } catch (error) {
    if (!(error instanceof ContextError)) throw error;
    context.stderr(`${error.message}\n`);
    return 2;
  }
}

export function readUpload({ host }: ProgramContext, folder: string): BuildContext {
  const text = insideOf(host).tree.text(`${folder}/${LISTING}`) ?? '{}';
  const { files, folders } = JSON.parse(text) as Partial<Listing>; // as `receiveUpload` wrote it
  return { files: new Map(files), folders: new Set(folders), texts: new Map() };
}
