import os from 'node:os';
import { toComputerName } from '../../model/cluster/access';
import type { Journal } from '../../model/cluster/journal';

/** `ada@laptop`. */
export const defaultComputerName = (): string =>
  toComputerName(`${process.env['USER'] ?? process.env['USERNAME'] ?? 'user'}@${os.hostname().split('.')[0] ?? ''}`);

/** What other computers are told about this one. */
export const computerNameOf = ({ accessKeys }: Readonly<Journal>): string =>
  accessKeys?.find(({ isOwn, kind }) => isOwn && kind === 'computer')?.name ?? defaultComputerName();
