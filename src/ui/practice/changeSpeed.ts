import * as vscode from 'vscode';
import type { Speed } from '../../core/ports/provider';
import type { Command } from '../calls/services';
import { choose } from '../dialogs';
import { readEngineSettings } from '../settings';
import { findPracticeCloud, readProvider } from './findPracticeCloud';
import { describeSpeed } from './speedWords';

const SHOWN_MS = 5_000;

const SPEEDS: readonly { readonly label: string; readonly detail: string; readonly speed: Speed }[] = [
  {
    label: 'Real time',
    detail: 'To watch each step. A unit moves in about half a minute, as at DigitalOcean.',
    speed: 1,
  },
  {
    label: '5 times faster',
    detail: 'To explain a failure while it happens. A unit moves in a few seconds.',
    speed: 5,
  },
  {
    label: '60 times faster',
    detail: 'To create and change clusters. A minute of the practice cloud takes a second.',
    speed: 60,
  },
  {
    label: 'As fast as possible',
    detail: 'To skip all waits, for example in scripts. Too fast to watch a failure.',
    speed: 'max',
  },
];

/** Changes how fast the practice cloud's time runs, until the practice cloud ends. */
export const changeSpeed: Command = async ({ operator }, call) => {
  const core = await operator.get();
  if (call.by === 'apiCaller') {
    const args = call.args.allow('cluster', 'provider', 'speed');
    const provider = await readProvider(operator, call);
    await core.speeds.change(provider, args.value('speed'));
    return;
  }
  const provider = await findPracticeCloud(operator, call);
  if (provider === undefined) return;
  const speed = await askForSpeed(core.speeds.current(provider) ?? readEngineSettings().practiceSpeed);
  if (speed === undefined) return;
  await core.speeds.change(provider, speed);
  vscode.window.setStatusBarMessage(`Practice cloud: ${describeSpeed(speed)}`, SHOWN_MS);
};

async function askForSpeed(current: Speed): Promise<Speed | undefined> {
  const items = SPEEDS.map((item) => ({ ...item, description: item.speed === current ? '$(check) current' : '' }));
  const chosen = await choose(items, {
    title: 'How fast do you want the practice cloud to run?',
    placeHolder: `Now: ${describeSpeed(current)}`,
  });
  return chosen?.speed;
}
