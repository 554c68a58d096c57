import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { LessonStep } from '../../src/core/lesson/reachedSteps';
import type { Services } from '../../src/ui/calls/services';
import { readArguments } from '../../src/ui/arguments';
import { followLesson, forgetProgress } from '../../src/ui/lesson/progress';
import { startOver } from '../../src/ui/lesson/startOver';
import { activate, call, rejection } from './deis';
import { tabOpened } from './window';

interface Manifest {
  readonly contributes: {
    readonly walkthroughs: readonly [{ steps: readonly { id: string; completionEvents?: readonly string[] }[] }];
  };
}

/** Each step, so that a new one can't be forgotten in package.json. */
const STEPS: Readonly<Record<LessonStep, true>> = {
  create: true,
  look: true,
  terminal: true,
  deploy: true,
  powerOff: true,
  thirdOff: true,
  repair: true,
  split: true,
  drill: true,
  destroy: true,
  own: true,
};

describe('The lesson, called by a program', () => {
  before(activate);

  it('Open the Guide opens the walkthrough, and takes no arguments', async () => {
    await call('deis.guide.open', {});
    await tabOpened(/Welcome|Walkthrough/); // The label may be that of the page before.
    await vscode.commands.executeCommand('workbench.action.closeAllEditors');

    assert.match((await rejection(call('deis.guide.open', { step: 'drill' }))).message, /Unknown argument step/);
  });

  it('Start Over is refused without "confirmed", and for a cluster that does not exist', async () => {
    assert.match((await rejection(call('deis.practice.startOver', {}))).message, /"confirmed": true/);
    const unknown = call('deis.practice.startOver', { cluster: 'deis-none', confirmed: true });
    assert.equal((await rejection(unknown)).code, 'notFound');
  });

  it('each step that a state of the cluster completes is in the guide', () => {
    const extension = vscode.extensions.getExtension('deis-cheap-cluster.deis-cheap-cluster');
    const [{ steps }] = (extension?.packageJSON as Manifest).contributes.walkthroughs;
    const ticked = steps.filter(({ id, completionEvents }) =>
      completionEvents?.some((event) => event.endsWith(`:deis.lesson.${id}`)),
    );

    assert.deepEqual(ticked.map(({ id }) => id).sort(), Object.keys(STEPS).sort());
  });
});

describe('The practice cloud that was left in slow motion', () => {
  it('Start Over creates the new cluster at the speed of the setting', async () => {
    const old = { id: 'deis-a', name: 'deis-a', provider: 'practice' };
    const calls: unknown[] = [];
    const record = (...call: unknown[]): Promise<unknown> => Promise.resolve(calls.push(call));
    const core = {
      snapshots: () => [old],
      speeds: { change: (provider: string, speed: unknown) => record('speed', provider, speed) },
      lessons: { unfinished: () => Promise.resolve(undefined), startOver: (id: string) => record('startOver', id) },
    };
    const operator = { get: () => Promise.resolve(core), snapshots: core.snapshots, find: () => old };
    const context = { globalState: { update: () => Promise.resolve() } };
    const services = { operator, context } as unknown as Services; // Only what it uses.

    await startOver(services, { by: 'apiCaller', args: readArguments({ confirmed: true }) });

    assert.deepEqual(calls, [
      ['speed', 'practice', 60],
      ['startOver', 'deis-a'],
    ]);
  });
});

describe('The stored steps of the guide', () => {
  const stored = new Map<string, unknown>();
  const globalState = {
    get: (key: string, otherwise?: unknown): unknown => stored.get(key) ?? otherwise,
    update: (key: string, value: unknown) =>
      Promise.resolve(value === undefined ? stored.delete(key) : stored.set(key, value)),
  };
  beforeEach(() => stored.clear());

  /** A window whose clusters have reached the steps. */
  function openWindow(steps: readonly LessonStep[], broken?: string) {
    const changed = new vscode.EventEmitter<void>();
    const resumed: string[] = [];
    const lessons = {
      reached: () => reached,
      reach: () => undefined,
      broken: () => broken,
      resumeBroken: (id: string) => resumed.push(id),
    };
    const reached = new Set(steps);
    const watching = { count: 0 };
    const watch = (): vscode.Disposable => {
      watching.count += 1;
      return new vscode.Disposable(() => (watching.count -= 1));
    };
    const operator = { loaded: { lessons }, snapshots: () => [], onDidChange: changed.event, watch };
    const guide = { isInFront: false };
    const services = { operator, context: { globalState } } as unknown as Services; // Only what it uses.
    const subscription = followLesson(services, () => guide.isInFront);
    changed.fire();
    return {
      services,
      resumed,
      watching,
      guide,
      change: () => changed.fire(),
      close: () => void subscription.dispose(),
    };
  }

  it('the steps of the last lesson stay forgotten when another window still knows them', async () => {
    const other = openWindow(['create', 'powerOff']);
    const before = [...stored.values()];
    await forgetProgress(other.services);
    other.change();
    other.close();

    assert.deepEqual(before, [['create', 'powerOff']]);
    assert.equal(stored.size, 0);
  });

  it('the clusters are watched while the guide is in front, so that its steps are ticked without the Clusters view', () => {
    const { watching, guide, change, close } = openWindow([]);
    const seen = [watching.count];
    for (const isInFront of [true, true, false, true]) {
      guide.isInFront = isInFront;
      change();
      seen.push(watching.count);
    }
    close();

    assert.deepEqual([...seen, watching.count], [0, 1, 1, 0, 1, 0]);
  });

  it('a window that opens during the repair knows which cluster had lost quorum', () => {
    openWindow(['thirdOff'], 'deis-a').close();

    const reloaded = openWindow([]);
    reloaded.close();

    assert.deepEqual(reloaded.resumed, ['deis-a']);
  });
});
