/** A deploy reads the cluster once. It reads again after a change by this window, and after a question, which may stay open for hours. */
import { createAppReads } from '../../apps/appReads';
import { createAsk } from '../../operations/ask';
import type { OperatorParts } from '../../operations/operatorParts';
import { withReplies } from '../../operations/withReplies';
import type { Replies } from '../../ports/nodeConnection';
import { createPlanOperations } from '../planOperations';
import type { DeployQuestions } from './shared/caller';
import type { DeployAreas } from './shared/flow';

/** No user answers a dialog sooner. */
const DIALOG_MS = 500;

/** Calls `onAnswer` after each of the questions. */
function notingAnswers<T extends object>(questions: T, onAnswer: () => void): T {
  const noting = Object.entries(questions).map(([name, ask]: [string, unknown]) => [
    name,
    typeof ask === 'function'
      ? (...words: unknown[]) => (Reflect.apply(ask, questions, words) as Promise<unknown>).finally(onAnswer)
      : ask,
  ]);
  return Object.fromEntries(noting) as T;
}

function forgettingAfter(questions: DeployQuestions, replies: Replies): DeployQuestions {
  const forget = (): void => replies.clear();
  return {
    ...notingAnswers(questions, forget),
    approverFor: questions.approverFor,
    duringRollout: (where) => notingAnswers(questions.duringRollout(where), forget),
    // Every deploy calls it, but it seldom has to ask.
    async completeSource(...words) {
      const start = performance.now();
      const source = await questions.completeSource(...words);
      if (performance.now() - start > DIALOG_MS) forget();
      return source;
    },
  };
}

/** What one deploy reads the cluster with. */
export function readingOnce(all: OperatorParts, areas: DeployAreas, questions: DeployQuestions) {
  const replies: Replies = new Map();
  const parts = withReplies(all, replies);
  const apps = { ...areas.apps, ...createAppReads(parts) };
  const ask = createAsk(parts);
  return {
    ...areas,
    parts,
    apps,
    ask,
    plans: createPlanOperations(parts, apps, ask),
    questions: forgettingAfter(questions, replies),
  };
}
