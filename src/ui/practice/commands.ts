import type { Command } from '../calls/command';
import { changeSpeed } from './changeSpeed';

export const practiceCommands: Readonly<Record<string, Command>> = {
  'deis.practice.setSpeed': changeSpeed,
};
