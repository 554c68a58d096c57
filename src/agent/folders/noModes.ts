/** Builds the library of noModes.c on the node. */
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import pLimit from 'p-limit';
import { replaceFile, STATE_FOLDER } from '../system/files';
import { mustRun } from '../system/program';
import source from './noModes.c';

/** No library can be loaded from /run. A node builds it only once, so a change of its functions needs a new name. */
export const NO_MODES = `${STATE_FOLDER}/no-modes.so`;

const builds = pLimit(1);

export const buildNoModes = (): Promise<void> =>
  builds(async () => {
    if (existsSync(NO_MODES)) return;
    const draft = `${NO_MODES}.draft`;
    await mustRun(['tcc', '-shared', '-nostdlib', '-o', draft, '-'], { stdin: [source] });
    // tcc writes no header for the stack, and the loader would then make the stack of s3fs executable.
    await mustRun(['patchelf', '--clear-execstack', draft]);
    await replaceFile(NO_MODES, await readFile(draft));
    await rm(draft);
  });
