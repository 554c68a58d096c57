import type { LineData } from '../../ui/quorum/pageData';
import { element, setText } from '../shared/dom';

/** Browsers wrap after a hyphen, and "deis-" above "2 after 65 s" is hard to read. */
const keepNamesWhole = (text: string): (string | HTMLElement)[] =>
  text.split(/( )/).map((word) => (word.includes('-') ? element('span', { class: 'whole' }, word) : word));

/** The timeline in words. Screen readers say each new line once. */
export class TimeLine {
  readonly root = element('section', { class: 'news' });
  readonly #list = element('ol', {});
  readonly #empty = element('p', {}, 'Nothing has changed yet. Choose a node to power it off.');
  readonly #spoken = element('p', { role: 'status', class: 'spoken' });
  readonly #rows = new Map<number, HTMLElement>();

  /** `heard` is the id of the last line that was said. Undefined: the page was just opened, and nothing is said of the past. */
  constructor(
    private heard: number | undefined,
    private readonly onHeard: (id: number) => void,
  ) {
    this.#empty.hidden = true;
    const region = { class: 'lines', role: 'region', 'aria-labelledby': 'news', tabindex: '0' };
    this.root.append(
      element('h2', { id: 'news' }, 'Timeline'),
      element('p', { class: 'note' }, 'Times are in UTC, by the clock of the cluster'),
      element('div', region, this.#empty, this.#list),
      this.#spoken,
    );
  }

  show(lines: readonly LineData[]): void {
    const rows = lines.map((line) => this.#rowOf(line));
    // Unchanged rows stay, so that the reader's place in the list does not move.
    rows.forEach((row, i) => {
      if (this.#list.children[i] !== row) this.#list.insertBefore(row, this.#list.children[i] ?? null);
    });
    while (this.#list.children.length > rows.length) this.#list.lastElementChild?.remove();
    this.#empty.hidden = lines.length > 0;
    this.#say(lines);
  }

  #rowOf({ id, time, text }: LineData): HTMLElement {
    const row =
      this.#rows.get(id) ?? element('li', {}, element('span', { class: 'time' }, time), ' ', ...keepNamesWhole(text));
    this.#rows.set(id, row);
    return row;
  }

  #say(lines: readonly LineData[]): void {
    const last = Math.max(0, ...lines.map(({ id }) => id));
    const { heard = last } = this;
    const news = lines.filter(({ id }) => id > heard).toReversed();
    if (news.length > 0) setText(this.#spoken, `${news.map(({ text }) => text).join('. ')}.`);
    if (this.heard === last) return;
    this.heard = last;
    this.onHeard(last);
  }
}
