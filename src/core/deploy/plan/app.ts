import type { Part } from './parts';
import type { Edit, ExistingApp, Step } from './plan';
import type { Processes } from './processes';
import type { Variable } from './variables';
import type { Note } from '../frameworks/framework';

/** One app's share of a plan that is being made. */
export interface App extends Part, Processes {
  readonly name: string;
  readonly found: ExistingApp | undefined;
  /** From its services and from its folder. */
  readonly all: readonly Variable[];
  /** The names of all services of the Compose file. */
  readonly allHosts: readonly string[];
  edit(id: string): Edit;
  /** The path from the top of the open folder. */
  inFolder(file: string): string;
  /** Returns whether the line is chosen. */
  add(id: string, step: Step, text: string, source: string, state?: { isDone?: boolean; isChosen?: boolean }): boolean;
  readonly leaveOut: (text: string, source: string, subjects?: Note['subjects']) => void;
  readonly refuse: (text: string, source: string) => void;
}
