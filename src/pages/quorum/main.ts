import '../shared/base.css';
import './style.css';
import type { QuorumData } from '../../ui/quorum/pageData';
import { button, element, setText } from '../shared/dom';
import { KeptState, receiveData, send } from '../shared/host';
import { onThemeChange, readTheme } from '../shared/theme';
import { Calculator } from './calculator';
import { Members } from './members';
import { drawSplit, nameSplit } from './splitWords';
import { TimeLine } from './timeLine';
import { drawVotes } from './votes';

/** Kept by VS Code while the tab is hidden and when the window is reloaded. */
interface State {
  readonly clusterId?: string;
  /** The number of members in the calculator. */
  readonly members: number;
  /** The last line of the timeline that was said. */
  readonly heard?: number;
}

const state = new KeptState<State>({ members: 5 });

const SPEEDS = [
  ['Real time', 1],
  ['5×', 5],
  ['60×', 60],
  ['As fast as possible', 'max'],
] as const;

const name = element('p', { class: 'cluster' });
const headline = element('h1');
const votes = element('div', { class: 'majority-now' });
const members = new Members((node) => send({ type: 'node', node }));
const join = (): void => send({ type: 'join' });
const endSplit = button('End the split', join);
const speeds = SPEEDS.map(([text, speed]) => button(text, () => send({ type: 'speed', speed })));
const speedName = element('legend');
/** After the buttons, so that they don't move when it appears. */
const slowdown = element('span');
const speed = element('fieldset', { class: 'speed' }, speedName, ...speeds, slowdown);
const timeLine = new TimeLine(state.value.heard, (heard) => state.change({ heard }));
const calculator = new Calculator(state.value.members, (count) => state.change({ members: count }));
let isPractice = false;
let size = 5;
const split = button('', () => (isPractice ? send({ type: 'split' }) : calculator.split(size)));
const undo = button('Undo', () => (isPractice ? join() : calculator.join()));
const splitNote = element('p', { class: 'note' });
const splitting = element(
  'div',
  {},
  element('h3', {}, 'What if the network splits?'),
  element('div', { class: 'tools' }, split, undo),
  splitNote,
);

function build(): void {
  document
    .querySelector('main')
    ?.replaceChildren(
      element('header', {}, name, headline),
      element(
        'div',
        { class: 'stage' },
        element('section', { class: 'picture', 'aria-label': 'Members' }, votes, members.root, endSplit, speed),
        timeLine.root,
      ),
      element(
        'section',
        { class: 'try' },
        element('h2', {}, 'Why five members and not four?'),
        calculator.root,
        splitting,
      ),
    );
}

let votesShown = '';
let splitShown = '[]';

/** The network of a practice cluster is really split, so the answer below the picture follows the picture. */
function followSplit({ practice, sides }: QuorumData): void {
  if (practice === undefined) return;
  const votes = (practice.isSplit ? sides : []).map(({ members }) => ({
    members: members.length,
    up: members.filter(({ vote }) => vote !== 'down').length,
  }));
  const drawn = JSON.stringify(votes);
  if (drawn === splitShown) return;
  splitShown = drawn;
  if (votes.length > 0) calculator.split(size, votes);
  else calculator.join();
}

function show(data: QuorumData): void {
  setText(name, data.name);
  setText(headline, data.headline);
  for (const part of [votes, members.root]) part.classList.toggle('stale', data.isStale === true);
  const drawn = JSON.stringify(data.votes);
  if (drawn !== votesShown) votes.replaceChildren(...(data.votes === undefined ? [] : [drawVotes(data.votes)]));
  votesShown = drawn;
  members.show(data);
  if (data.lines !== undefined) timeLine.show(data.lines);
  isPractice = data.practice !== undefined;
  size = data.votes?.members ?? size;
  setText(split, nameSplit(size));
  // While a practice cluster is created it has no network to split, and while Recover Quorum begins it has one member.
  splitting.hidden = (isPractice && data.votes === undefined) || drawSplit(size).length === 0;
  followSplit(data);
  if (document.activeElement === endSplit && data.practice?.isSplit !== true) members.focus();
  endSplit.hidden = data.practice?.isSplit !== true;
  speed.hidden = !isPractice || data.practice?.isReal === true;
  setText(speedName, describeSpeed(data.practice?.speed));
  setText(slowdown, data.practice?.slowdown ?? '');
  SPEEDS.forEach(([, value], i) => speeds[i]?.setAttribute('aria-pressed', String(value === data.practice?.speed)));
  setText(
    splitNote,
    isPractice
      ? `Splits the network of this ${data.practice?.isReal === true ? '' : 'practice '}cluster.`
      : 'This is only a drawing. The network of the cluster does not change.',
  );
}

/** Names a speed that has no button. */
function describeSpeed(current: number | 'max' | undefined): string {
  const name = 'Speed of the practice cloud';
  return current === undefined || SPEEDS.some(([, value]) => value === current) ? name : `${name}: ${current}×`;
}

let isBuilt = false;

function receive(data: QuorumData): void {
  if (!isBuilt) {
    isBuilt = true;
    state.change({ clusterId: data.clusterId });
    build();
  }
  show(data);
}

readTheme();
onThemeChange(() => void readTheme());
// The extension sends nothing else.
receiveData((received) => receive(received as QuorumData));
