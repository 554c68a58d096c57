/** The lines in which a user reads what a deploy with a deis.jsonc does. */
import type { FileProposal, ProposedChange } from '../../core/deploy/file/proposal';
import type { ChangeLine } from './askAboutEdits';
import { replacesData } from '../../core/deploy/file/risks';

/** The order in which things happen. What becomes public and what runs is never minor. */
const STEPS: Readonly<Record<ProposedChange['kind'], 'major' | 'minor'>> = {
  takeOver: 'major',
  dockerfile: 'major',
  secret: 'minor',
  database: 'major',
  vector: 'major',
  redis: 'major',
  uploads: 'major',
  value: 'minor',
  buildValue: 'minor',
  app: 'major',
  init: 'major',
  command: 'major',
  count: 'minor',
  stop: 'minor',
  health: 'minor',
  sticky: 'minor',
  internalName: 'minor',
  public: 'major',
  path: 'major',
};

function stepOf({ kind, isRefused, difference }: ProposedChange): number {
  if (isRefused === true && difference === undefined) return -1; // It is a warning about the whole deploy.
  const isRelease = kind === 'command' && difference?.name === 'release';
  return 2 * Object.keys(STEPS).indexOf(kind) + (isRelease ? 0 : 1);
}

/** The question names the app, so the lines name theirs only if another app changes too. */
export function listChanges({ app, changes }: FileProposal, commands: readonly string[] = []): ChangeLine[] {
  const apps = changes.map((change) => change.app);
  const isOfOne = apps.every((each) => each === app);
  const lines = changes
    .toSorted((a, b) => apps.indexOf(a.app) - apps.indexOf(b.app) || stepOf(a) - stepOf(b))
    .map(({ kind, text, isRefused, difference, ...change }) => ({
      text: `${isOfOne ? '' : `${change.app}: `}${text}.`,
      isMinor:
        STEPS[kind] === 'minor' &&
        isRefused !== true &&
        difference?.verdict !== 'conflict' &&
        (difference === undefined || !replacesData(difference)),
    }));
  return [...lines, ...commands.map((text) => ({ text, isMinor: false }))];
}
