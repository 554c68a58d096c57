import { setImmediate as nextTurn } from 'node:timers/promises';
import type { CommandNode, ScriptNode, SimpleCommandNode } from 'just-bash';
import type { Timeline } from '../../ports';
import { DEVICES } from './devices';
import { literalOf, redirection, type CompoundCommand } from './nodes';

const MAX_TURN_MS = 20;

/** Work that may never wait, such as a script's endless loop, awaits `give` again and again: otherwise all nodes would stand still. */
export class Turns {
  #since: number;

  constructor(private readonly timeline: Pick<Timeline, 'realNow'>) {
    this.#since = timeline.realNow();
  }

  async give(): Promise<void> {
    if (this.timeline.realNow() - this.#since < MAX_TURN_MS) return;
    await nextTurn();
    this.#since = this.timeline.realNow();
  }
}

type Loop = Extract<CompoundCommand, { readonly type: 'While' | 'Until' | 'For' | 'CStyleFor' }>;

const LOOPS = new Set<unknown>(['While', 'Until', 'For', 'CStyleFor']);
/** A file descriptor that scripts do not use. */
const TURN_FD = 99;

/**
 * The interpreter itself never waits, but the session's files give turns. A loop whose output goes elsewhere opens none of them, so
 * its first command gets one. The tree is changed in place.
 */
export function withTurns(script: ScriptNode): ScriptNode {
  openTurns(script);
  return script;
}

function openTurns(node: object): void {
  for (const child of Object.values(node) as unknown[]) {
    if (typeof child === 'object' && child !== null) openTurns(child);
  }
  if (isLoop(node)) openTurn(node);
}

const isLoop = (node: object): node is Loop => 'type' in node && LOOPS.has(node.type);

/** With a redirection, the interpreter forgets the status of `x=$(command)`. */
const mayOpen = (command: CommandNode | undefined): command is SimpleCommandNode =>
  command?.type === 'SimpleCommand' &&
  (command.name !== null || !JSON.stringify(command.assignments).includes('"CommandSubstitution"'));

function openTurn(loop: Loop): void {
  const asked = loop.type === 'While' || loop.type === 'Until' ? loop.condition : [];
  const commands = [...asked, ...loop.body].map(({ pipelines }) => pipelines[0]?.commands[0]);
  const first = commands.find(mayOpen);
  const isOpened = first?.redirections.some(
    ({ target }) => target.type === 'Word' && literalOf(target)?.startsWith('/dev/.session/') === true,
  );
  if (isOpened === false) first?.redirections.push(redirection('>>', TURN_FD, DEVICES.turn));
}
