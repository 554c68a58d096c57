import os from 'node:os';
import { toComputerName } from '../../model/computers';

/** `ada@laptop`. */
export const defaultComputerName = (): string =>
  toComputerName(`${process.env['USER'] ?? process.env['USERNAME'] ?? 'user'}@${os.hostname().split('.')[0] ?? ''}`);
