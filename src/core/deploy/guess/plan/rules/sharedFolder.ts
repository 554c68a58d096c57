/** Where an app keeps uploads, and whether it gets a shared folder there. */
import path from 'node:path';
import { folderPathProblem } from '../../../../model/folders';
import type { Sign } from '../../facts/code';
import { findBucketClient, findStore, findUploads } from '../../frameworks/libraries';
import { editOf, inFolder, propose, refuse, type App } from './app';
import type { Finding } from './findings';
import type { Needs } from './needs';
import type { KeptVolume } from './volumes';

/** `path` is where the files go in the container, if that is known. */
type Uploads = Sign & { readonly path: string | undefined; readonly bucketClient?: string | undefined };

function findFolderOfLibrary({ code, ask, image }: Needs): Uploads | undefined {
  const library = findUploads(code, ask);
  if (library === undefined) return undefined;
  const { sign, source } = library;
  const inImage = image.placesOf(source).find((place) => place.endsWith(`/${source}`));
  const top = inImage?.slice(0, -source.length) ?? image.workDir;
  const place = library.path === undefined ? undefined : path.posix.resolve(top, library.path);
  return { sign, source, path: place, bucketClient: findBucketClient(code)?.sign };
}

/** A VOLUME, or the folder of a library. */
function findUploadFolder(needs: Needs): Uploads | undefined {
  const { code, ask, image } = needs;
  // An app with SQLite tends to keep that beside its uploads, as Rails does.
  if (findStore(code, ask)?.kind === 'sqlite') return undefined;
  const library = findFolderOfLibrary(needs);
  const [volume] = image.last('VOLUME').map((each) => path.posix.resolve(image.workDir, each));
  const isSure = library?.path !== undefined && library.bucketClient === undefined;
  const isOfLibrary = volume === undefined || (isSure && volume.startsWith(`${library.path}/`));
  const found = isOfLibrary ? library : { sign: 'a VOLUME', source: 'Dockerfile', path: volume };
  if (found?.path === undefined) return found;
  const isValid = !found.path.includes('$') && image.isKnown(found.path) && folderPathProblem(found.path) === undefined;
  return isValid ? found : { ...found, path: undefined };
}

/** The user's path comes first, then that of a volume, and last that of the uploads. If those may go to a bucket, it is only offered. */
export function proposeSharedFolder(app: App, volume: KeptVolume | undefined, lacksBucket: boolean): Finding[] {
  const uploads = findUploadFolder(app.needs);
  const typed = editOf(app, 'folder').text;
  const place = typed ?? volume?.path ?? uploads?.path;
  if (place === undefined && uploads === undefined) return [];
  const source = volume?.source ?? inFolder(app, uploads?.source ?? '');
  const isDone = app.found?.hasFolder === true;
  const bucketClient = (typed ?? volume) === undefined ? uploads?.bucketClient : undefined;
  const isChosen = isDone || (place !== undefined && !lacksBucket && bucketClient === undefined);
  const library = volume === undefined ? (uploads?.sign ?? '') : undefined;
  const line = propose(app, 'folder', {
    step: { kind: 'folder', path: place ?? '' },
    reason: { kind: 'folder', path: place, library, bucketClient, isOnlyOffered: !isChosen, lacksBucket },
    source,
    isDone,
    isChosen,
  });
  if (isChosen || volume === undefined) return [line];
  return [line, refuse(app, { kind: 'volumeWithoutFolder', source, path: volume.path, app: app.name })];
}
