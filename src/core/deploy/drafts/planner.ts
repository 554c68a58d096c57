/** What a deploy asks of the planner, which is in src/planner. */
import type { DraftedApp } from '../file/draft';
import type { Note } from '../project/frameworks/framework';
import type { NewFiles, WrittenDraft } from './writeDraft';

/** It guesses from a folder's files. It knows no cluster, and changes nothing. */
export interface Planner {
  /** The deis.jsonc and the missing Dockerfiles. @throws ClusterError invalidInput */
  draftFolder(folder: string, choices?: Choices): Promise<FolderDraft>;
  /** The likeliest is first. Empty if no Dockerfile of that name can be written for the folder. */
  draftDockerfiles(folder: string, name?: string): Promise<NewFiles[]>;
  /** Why no Dockerfile can be written. Undefined: nothing in the folder was recognized. */
  explainNoDraft(folder: string): Promise<string | undefined>;
}

/** What only the owner knows. Until they have answered, the draft takes the safe side. */
export interface Question {
  readonly id: string;
  readonly title: string;
  readonly answers: readonly { readonly label: string; readonly detail: string }[];
  /** What an API caller is told instead. */
  readonly warning?: string;
}

/** What the owner has decided. */
export interface Decisions {
  /** The index of the chosen answer, by the id of its question. */
  readonly answers?: ReadonlyMap<string, number> | undefined;
  /** What they have set themselves, by the key of its app: `env/NAME`, `health`, `release` or `processes/TYPE`. */
  readonly own?: ReadonlyMap<string, ReadonlySet<string>> | undefined;
  /** The internal names that the other sites of the cluster have. */
  readonly takenNames?: ReadonlySet<string> | undefined;
}

/** A variable from a file such as `.env` that a deploy with the drafted file would not offer by itself. It is sent only if the user chooses that. */
export interface EnvFileVariable {
  readonly name: string;
  /** With references. */
  readonly value: string;
  readonly source: string;
}

/** One app of the drafted file, with what the file does not show. */
export interface AppDraft extends DraftedApp {
  /** The variables that the file only asks for, because a fresh clone does not show them. */
  readonly withheld: ReadonlyMap<string, string>;
  readonly envFileVariables: readonly EnvFileVariable[];
  /** The names of all variables that it gets from such files on the developer's computer. */
  readonly envNames: ReadonlySet<string>;
  /** Its `uploads` takes the place of a volume that this file names. */
  readonly volumeSource: string | undefined;
  /** Whether the owner has set this. `Decisions` has the ids. */
  isOwn(id: string): boolean;
}

export interface Choices extends Decisions {
  readonly dockerfile?: string | undefined;
  /** One of the draft's `options`. */
  readonly subfolders?: readonly string[] | undefined;
}

export interface FolderDraft {
  readonly text: string;
  /** What the text was printed from, in its order. */
  readonly apps: readonly AppDraft[];
  /** The missing ones, by the key of their app. */
  readonly dockerfiles: ReadonlyMap<string, WrittenDraft>;
  /** What the cluster can't run, or can't keep when nodes fail. */
  readonly refusals: readonly Note[];
  /** What won't work either, but does not stop an API caller. */
  readonly warnings: readonly Note[];
  readonly leftOut: readonly Note[];
  /** An answer may raise further ones. */
  readonly questions: readonly Question[];
  /** Present if the folder has several sites, and `subfolders` names none. The draft is for the first. */
  readonly options: readonly (readonly string[])[] | undefined;
  /** Present if the folder's own app has no Dockerfile, and none can be written. The text can't be deployed then. */
  readonly unbuilt: { readonly folder: string; readonly refusal: string | undefined } | undefined;
  /** The commands of the workers that no file declares, by the key of their app. */
  readonly guessedWorkers: ReadonlyMap<string, string | undefined>;
  readonly usesCompose: boolean;
}
