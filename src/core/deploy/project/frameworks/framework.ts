import type { Code, Sign } from '../facts/code';
import type { NodeFacts } from '../facts/node';
import type { PythonFacts } from '../facts/python';
import type { Output } from './outputs';
import type { PythonServer } from './pythonServers';
import type { Secret } from '../../../model/deploys/generatedSecrets';

/** How to generate a secret. */
export { KEY, type Secret } from '../../../model/deploys/generatedSecrets';

/** What a variable is in production. `address` is the app's URL, `host` its name, and `hosts` a list of all its names. */
export type Meaning = Secret | 'address' | 'host' | 'hosts' | { readonly switchTo: string } | Replacement;

/** A choice that works only with one process, and what takes its place. */
interface Replacement {
  readonly unfit: string;
  readonly fit: string;
  /** What the app chooses without the variable. */
  readonly fallback: string;
}

/** Its text never contains a configuration value. */
export interface Note {
  readonly text: string;
  /** The file that says so. Empty if none does. */
  readonly source: string;
  /** An API caller, which sees no plan, gets it as a warning of its first deploy. */
  readonly isForApiCallers?: boolean;
}

export interface Command {
  readonly command: string;
  /** The folder in which it runs, empty or with a slash at its end. */
  readonly root?: string;
  /** What the image must have in that folder. The first is the reason for the command. */
  readonly files: readonly [string, ...string[]];
  /** The build makes the program from these files, so the image need not have them. */
  readonly isBuilt?: boolean;
  /** The package that has its program. */
  readonly tool?: { readonly npm: string } | { readonly python: string };
  /** Why it may not work, even with all of that. */
  readonly caveat?: string | false;
}

export interface BuildWithoutPages {
  /** Matches the output of a build in which a page has failed. */
  readonly sign: RegExp;
  /** It works so well for this project that an app with a database need not try the usual build first. */
  readonly isReliable: boolean;
  /** `build` is the command that runs the build script. */
  readonly commands: (build: string) => readonly string[];
}

export interface Found extends Code {
  /** The file by which the framework was recognized. */
  readonly source: string;
  /** Its folder, empty or with a slash at its end. */
  readonly root: string;
  readonly dockerfile: string;
}

/** The folder in which a build keeps its cache, and what in it must not reach the next build. */
export interface Cache {
  readonly folder: string;
  readonly stale?: string;
}

/** A field may depend on the project. */
type Field<T> = T | ((code: Found) => T | undefined);

export interface Knowledge {
  /** By their exact names. */
  readonly values: Readonly<Record<string, Meaning>>;
  /** The variables that it reads itself, so they are set although no file names them. */
  readonly reads: readonly string[];
  /** The user has to supply these. */
  readonly requires: readonly string[];
  /** The data store that it is set up for. */
  readonly store: Sign & { readonly kind: 'postgres' | 'sqlite' | 'other' };
  /** Set if the app gets a database. */
  readonly databaseVariables: Readonly<Record<string, string>>;
  readonly additionalDatabases: readonly string[];
  readonly migration: Command;
  /** The files that describe the tables. */
  readonly schemaFiles: readonly string[];
  readonly worker: Command;
  /** `path` is absolute, or starts at the top of the folder. Undefined: the code does not show it. */
  readonly uploads: Sign & { readonly path: string | undefined };
  readonly health: string;
  /** The lines that the user has to edit before the app can run. */
  readonly edits: readonly Note[];
  /** The same for what fails only at some addresses, so an API caller's deploy goes on. */
  readonly warnings: readonly Note[];
  /** What the app runs without, but should not. */
  readonly advice: readonly Note[];
  /** For a written Dockerfile. */
  readonly build: {
    /** Debian's packages, for each stage. */
    readonly libraries?: readonly string[];
    /** Lines before the build script. */
    readonly before?: readonly string[];
    /** A build has no database and no keys, so rendering pages in advance may fail. */
    readonly withoutPages?: BuildWithoutPages;
    readonly cache?: Cache;
    /** Lines of the last stage. */
    readonly running?: readonly string[];
    /** For a project that lists no packages. */
    readonly packages?: readonly string[];
  };
}

/** How a project with a package.json is built and started. `build` is its build script, with the scripts that it calls. */
export interface ForNode {
  /** What its build makes. */
  readonly output?: (project: NodeFacts, build: string) => Output;
  /** Whether it builds the project. Without this rule, it does if package.json lists it or the build begins with its name. */
  readonly builds?: (project: NodeFacts, build: string) => boolean;
  /** Commands that listen on localhost only, or refuse other host names. */
  readonly devServers?: readonly (string | RegExp)[];
  /** Commands that add nothing if the build makes static files. */
  readonly fileServers?: readonly string[];
  /** Commands that fail if it does. */
  readonly refusesSites?: readonly string[];
  /** Commands that write nothing into node_modules that the app needs when it runs. */
  readonly plainSteps?: readonly string[];
  /** The command by which the root of a workspace builds a site of its own. */
  readonly siteBuild?: string;
  readonly cache?: Cache;
  /** The folders that it generates, which are not uploaded. */
  readonly generated?: readonly string[];
  /** The folders of built code, other than `build` and `dist`. */
  readonly bundles?: readonly string[];
  /** The server that its build makes has its packages in its own folder. */
  readonly bundledServer?: string;
  /** What a start command needs: a command after the build, and a line of the last stage. */
  readonly forStart?: (line: string) => { readonly afterBuild: string; readonly running: string } | undefined;
}

/** How a Python project is served. */
export interface ForPython {
  /** It counts even if the Procfile has a command `web`, which then replaces its line. */
  readonly serveProject?: (project: PythonFacts, web: string | undefined) => PythonServer | undefined;
  /** It is asked about each file that may start the app, the likeliest first. */
  readonly serveFile?: (file: string, text: string) => PythonServer | undefined;
}

export type Framework = { readonly [Key in keyof Knowledge]?: Field<Knowledge[Key]> } & {
  /** It is recognized by one of these packages, with spaces between them, or by such a file. */
  readonly sign: string | RegExp;
  /** Its package, and the last major version whose commands are known. Those of a newer one are only offered. */
  readonly newest?: readonly [name: string, major: number];
  readonly node?: ForNode;
  readonly python?: ForPython;
};
