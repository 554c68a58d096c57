import { failureTolerance, quorumSize } from '../../core/model/quorum';
import { element, setText } from '../shared/dom';
import { drawSplit, explainSplit, type SideVotes } from './splitWords';
import { drawVotes } from './votes';

export const MAX_MEMBERS = 9;

/** Advice for each number of members. It follows the number of votes and of members that may fail. */
const NOTES: Readonly<Record<number, string>> = {
  1: 'If it fails, nothing can be changed.',
  2: 'Worse than 1: now either of two failures stops all changes.',
  3: 'While one is down, no other may fail.',
  4: 'No gain over 3: one more vote is needed, and one more node can break.',
  5: 'While one is down for repair, another may fail. That is why the cheap cluster has five.',
  6: 'No gain over 5.',
  7: 'Each change waits for one more vote than with 5.',
  8: 'No gain over 7.',
  9: 'Each change waits for five votes, so writes are slower.',
};

/** `5 members: 3 votes needed, 2 may fail.` */
export function explain(members: number): string {
  const needed = quorumSize(members);
  const spare = failureTolerance(members);
  const count = `${members} ${members === 1 ? 'member' : 'members'}`;
  return `${count}: ${needed} ${needed === 1 ? 'vote' : 'votes'} needed, ${spare === 0 ? 'none' : spare} may fail.`;
}

/** Question and answer about the number of members. */
export class Calculator {
  readonly root: HTMLElement;
  readonly #drawing = element('div', { class: 'drawing' });
  readonly #answer = element('p', { class: 'answer', 'aria-live': 'polite' });
  #members: number;
  /** Empty: the network is whole. */
  #sides: readonly SideVotes[] = [];

  constructor(members: number, onChange: (members: number) => void) {
    this.#members = members;
    const radios = Array.from({ length: MAX_MEMBERS }, (_, i) => {
      const radio = element('input', { type: 'radio', name: 'members', value: String(i + 1) });
      radio.checked = i + 1 === members;
      radio.addEventListener('change', () => {
        this.#members = i + 1;
        this.#sides = [];
        onChange(this.#members);
        this.#show();
      });
      return element('label', {}, radio, String(i + 1));
    });
    this.root = element(
      'div',
      { class: 'calculator' },
      element('fieldset', {}, element('legend', {}, 'Members'), ...radios),
      this.#drawing,
      this.#answer,
    );
    this.#show();
  }

  /** Draws the network of a cluster as split. */
  split(members: number, sides = drawSplit(members)): void {
    this.#members = members;
    const radio = this.root.querySelector<HTMLInputElement>(`input[value="${members}"]`);
    if (radio !== null) radio.checked = true;
    this.#sides = sides;
    this.#show();
  }

  /** Draws the network as whole again. */
  join(): void {
    this.#sides = [];
    this.#show();
  }

  #show(): void {
    const members = this.#members;
    const needed = quorumSize(members);
    if (this.#sides.length > 0) {
      this.#drawing.replaceChildren(...this.#sides.map((side) => drawVotes({ ...side, needed })));
      setText(this.#answer, explainSplit(this.#sides, members));
      return;
    }
    this.#drawing.replaceChildren(drawVotes({ members, up: members, needed, spare: failureTolerance(members) }));
    setText(this.#answer, `${explain(members)} ${NOTES[members] ?? ''}`);
  }
}
