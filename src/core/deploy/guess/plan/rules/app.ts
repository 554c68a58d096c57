import path from 'node:path';
import type { Edit, Edits, ExistingApp, Step } from '../plan';
import type { Service } from '../read/service';
import type { Variable } from '../read/variables';
import type { Ask, Finding, Obstacle, Proposal, Reason } from './findings';
import type { Part } from './parts';
import type { Processes } from './processes';

/** A part with its name, what the cluster has of it, and what the user has changed. */
export interface App extends Part {
  readonly name: string;
  /** It begins the ids of its lines, and is empty for the folder's own app. */
  readonly key: string;
  readonly found: ExistingApp | undefined;
  readonly edits: Edits | undefined;
  /** The service that answers requests. */
  readonly web: Service | undefined;
  readonly processes: Processes;
  /** From its services and from its folder, one for each name. */
  readonly variables: readonly Variable[];
  /** The names of all services of the Compose file. */
  readonly allHosts: ReadonlySet<string>;
}

export const isMain = ({ key }: App): boolean => key === '';

export const editOf = ({ key, edits }: App, id: string): Edit => edits?.get(`${key}/${id}`) ?? {};

/** Whether the user has agreed to send the values of `.env`. */
export const sendsOwn = (app: App): boolean => editOf(app, 'own').isChosen === true;

/** The path from the top of the open folder. */
export const inFolder = ({ build }: Part, file: string): string =>
  file.startsWith('../') ? path.posix.join(build?.place ?? '', file) : (build?.place ?? '') + file;

interface Proposed {
  readonly step: Step;
  readonly reason: Reason;
  readonly source: string;
  readonly isDone?: boolean;
  readonly isChosen?: boolean;
  /** The user is asked whether to choose it. */
  readonly asks?: Ask | undefined;
}

/** The user has the last word on whether a line is chosen. */
export function propose(app: App, id: string, given: Proposed): { readonly proposal: Proposal } {
  const { step, reason, source, isDone = false, isChosen: isProposed = true } = given;
  const answer = editOf(app, id).isChosen;
  const isChosen = answer ?? isProposed;
  const asks = isChosen ? undefined : given.asks && { ...given.asks, isAnswered: answer !== undefined };
  return { proposal: { ...step, id: `${app.key}/${id}`, app: app.name, reason, source, isChosen, isDone, asks } };
}

export const refuse = ({ key }: App, obstacle: Obstacle): Finding => ({ obstacle, blocks: `${key}/app` });
