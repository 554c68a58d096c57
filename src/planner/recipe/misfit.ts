import type { Unfit } from '../../core/deploy/project/frameworks/outputs';

/** A project that was recognized, but that no template fits. */
export type Misfit =
  | Unfit
  | { readonly misfit: PlainMisfit }
  /** `what` follows "It is". */
  | { readonly misfit: 'noTemplate'; readonly what: string }
  | { readonly misfit: 'php'; readonly file: string }
  | { readonly misfit: 'separateServer'; readonly folder: string }
  | { readonly misfit: 'unbuiltSite'; readonly generator: string; readonly output: string };

export type PlainMisfit =
  | 'invalidManifest'
  | 'outsidePackages'
  | 'unusualMemberFolder'
  | 'devServerInProcfile'
  | 'workspaceRoot'
  | 'library'
  | 'noBuildScript'
  | 'noPythonServer'
  | 'siteWithProcfile';
