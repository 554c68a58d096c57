import type { Command } from '../calls/command';
import { openGuide } from './openGuide';
import { startOver } from './startOver';

export const lessonCommands: Readonly<Record<string, Command>> = {
  'deis.guide.open': openGuide,
  'deis.practice.startOver': startOver,
};
