import type { Log, SecretStore } from './host';

/**
 * The interface between the UI and `dist/engine.js` (ssh2, API client, schemas, core), which is loaded when first
 * needed. It has types only, so that importing it does not slow down the activation.
 */
export interface EngineSettings {
  /** `deis.digitalOcean.apiUrl`; may end in `/` or `/v2`. */
  readonly apiUrl: string;
  /** `deis.bootstrap.discoveryUrl`. */
  readonly discoveryUrl: string;
  /** The setting `installerUrl`. */
  readonly installerUrl: string;
  /** `deis.mirrorUrl`; empty: none. */
  readonly mirrorUrl: string;
  /** `deis.local.caFile`; empty or absent: none. */
  readonly caFile?: string;
  /** VS Code's own setting `git.path`. Absent: git on the PATH. */
  readonly gitPaths?: readonly string[];
  readonly practiceSpeed: number | 'max';
  readonly practiceCatalogue: '2016' | 'today';
}

export interface EngineOptions {
  /** The extension's storage folder: journals in `clusters/`, the practice cloud's state in `practice/`. */
  readonly storagePath: string;
  /** `dist/practice/main.mjs`, started with the editor's own Node runtime. */
  readonly practiceMain: string;
  /** The extension runs from a folder of its source code, so the practice cloud must be of that folder too. */
  readonly isDevelopment?: boolean;
  /** Read for each operation, so that a changed setting needs no reload. */
  settings(): EngineSettings;
  readonly secrets: SecretStore;
  readonly log: Log;
}
