/** Reads the folders that are built. Docker calls such a folder a context. */
import path from 'node:path';
import type { FolderReader } from '../../../core/ports/programs';
import { readWholeCode, type Code } from '../../../core/deploy/project/facts/code';
import { readFolder, readSubfolders, type Folder, type Subfolder } from '../../facts/folder';
import { openProject } from '../../../core/deploy/project/facts/project';
import { readPython } from '../../../core/deploy/project/facts/python';
import { installsOnly, withPackagesOf } from '../../../core/deploy/project/facts/pythonLists';
import { findMemberContext } from '../../../core/deploy/project/facts/memberContext';
import { placeOf, readContents, type Contents } from './contents';
import { readMemberContents } from './memberContents';
import { once } from '../../../core/deploy/project/facts/readOnce';
import { SECOND_DOCKERFILE, readOwnIgnoreFile } from '../../templates/draftDockerfiles';

export interface Dockerfile {
  readonly name: string;
  readonly text: string;
  readonly contents: Contents;
}

interface Place {
  readonly folder: string;
  /** The same from the top of the open folder: empty, or with a slash at its end. */
  readonly place: string;
}

/** A folder that has no Dockerfile for production. */
interface BareContext extends Place {
  readonly dockerfile: undefined;
  readonly forDevelopment: Dockerfile | undefined;
  readonly project: Folder;
  readonly subfolders: readonly Subfolder[];
  readonly contents: Contents;
}

export type Context = BareContext | (Place & { readonly dockerfile: Dockerfile });

/** What a folder can be built from without its usual Dockerfile: another one, or a draft. `ignored` is the text of its ignore file. */
export type Alternative = Dockerfile | { readonly project: Folder; readonly ignored: string };

const FOR_PRODUCTION = [
  'Dockerfile',
  'Dockerfile.prod',
  SECOND_DOCKERFILE,
  'prod.Dockerfile',
  'Containerfile',
  'docker/Dockerfile',
];

/** Of a Dockerfile or a stage. */
export const isNamedForDevelopment = (name: string): boolean =>
  /(?:^|[./_-])(?:dev|development|local|devcontainer|sail|test)(?:$|[./_-])/i.test(name);

/** Many services may name one folder, which is still read once. */
export class ContextReader {
  readonly #folders: FolderReader;
  readonly #top: string;
  readonly #codes = new Map<string, Promise<Code>>();
  readonly #dockerfiles = new Map<string, Promise<Dockerfile | undefined>>();
  readonly #projects = new Map<string, Promise<Pick<BareContext, 'project' | 'subfolders' | 'contents'>>>();

  constructor(folders: FolderReader, top: string) {
    this.#folders = folders;
    this.#top = top;
  }

  /** `named` is the Dockerfile that the Compose file names, or the one that the user has chosen. @throws ClusterError invalidInput */
  async read(context: string, named: string, isChosen = false): Promise<Context> {
    // This refuses a link that leads out of the folder.
    await this.#folders.list(this.#top, context);
    const folder = path.join(this.#top, context);
    const place = context === '.' ? '' : `${context}/`;
    for (const name of isChosen || !isNamedForDevelopment(named) ? [named, ...FOR_PRODUCTION] : FOR_PRODUCTION) {
      const dockerfile = await this.#readDockerfile(folder, name);
      if (dockerfile !== undefined) return { folder, place, dockerfile };
    }
    const project = await this.#readProject(folder);
    const forDevelopment = await this.#readDockerfile(folder, named);
    return { folder, place, dockerfile: undefined, forDevelopment, ...project };
  }

  async readAlternative({ folder, dockerfile }: Context): Promise<Alternative | undefined> {
    if (dockerfile?.name !== 'Dockerfile') return undefined;
    for (const name of FOR_PRODUCTION.filter((each) => each.includes('prod'))) {
      const other = await this.#readDockerfile(folder, name);
      if (other !== undefined) return other;
    }
    const ignored = await readOwnIgnoreFile(this.#folders, folder);
    return { project: await readFolder(this.#folders, folder), ignored };
  }

  #readDockerfile(folder: string, name: string): Promise<Dockerfile | undefined> {
    return once(this.#dockerfiles, [folder, name], async () => {
      const text = await this.#folders.readText(folder, name);
      if (text === undefined) return undefined;
      const asMember = await this.#readAsMember(folder, name);
      if (asMember !== undefined) return { name, text, contents: asMember };
      const whole = await this.#readCode(folder, placeOf(name));
      const list = (await readPython(await openProject(this.#folders, folder)))?.list;
      const code = list !== undefined && installsOnly(text, list) ? withPackagesOf(list, whole) : whole;
      return { name, text, contents: await readContents(this.#folders, folder, name, code) };
    });
  }

  async #readAsMember(folder: string, dockerfile: string): Promise<Contents | undefined> {
    if ((await findMemberContext(this.#folders, folder, dockerfile)) === undefined) return undefined;
    return await readMemberContents(this.#folders, folder, await readFolder(this.#folders, folder), dockerfile);
  }

  #readCode(folder: string, place: string): Promise<Code> {
    return once(this.#codes, [folder, place], async () => {
      const project = await openProject(this.#folders, folder);
      return await readWholeCode(project, place);
    });
  }

  #readProject(folder: string) {
    return once(this.#projects, [folder], async () => {
      const project = await readFolder(this.#folders, folder);
      const subfolders = await readSubfolders(this.#folders, folder, project);
      const contents =
        (await readMemberContents(this.#folders, folder, project, undefined)) ??
        (await readContents(this.#folders, folder, undefined, project.code));
      return { project, subfolders, contents };
    });
  }
}
