/** A push or a program must say what happens to new steps, because its code may need them. */
import { joinNames } from '../../model/format';
import type { SqlAnswer, SqlOffer, SqlOrder } from '../../model/deploys/tables';

const MAX_NAMED = 20;

/** Sentences that continue "The" or "because the". */
export function describeSteps(app: string, { steps = [], risky }: SqlOffer): string {
  const riskyFiles = new Set(risky.map(({ file }) => file));
  const risks = steps.filter((file) => riskyFiles.has(file));
  return [
    `database of ${app} has not got ${joinNames(steps, MAX_NAMED)}, and the new code may need ${steps.length === 1 ? 'it' : 'them'}.`,
    ...(risks.length > 0 ? [`Statements in ${joinNames(risks, MAX_NAMED)} drop, rename or overwrite something.`] : []),
  ].join(' ');
}

/** `spell` says how the caller gives an order, as in "push with -o sql=skip". Undefined if the release may go on. */
export function describeRefusal(
  app: string,
  offer: SqlOffer,
  order: SqlOrder | undefined,
  spell: (order: SqlOrder) => string,
): string | undefined {
  const { steps = [], held } = offer;
  if (steps.length === 0 || order === 'skip' || (order === 'apply' && held === undefined)) return undefined;
  const it = steps.length === 1 ? 'it' : 'them';
  return [
    `Nothing was released, because the ${describeSteps(app, offer)}`,
    held === undefined
      ? `To apply ${it} before the release, ${spell('apply')}.`
      : `${held.file} runs only if you pick it, because ${held.reason}.`,
    `To release without ${it} this once, ${spell('skip')}.`,
    `To pick a file, or to dismiss one that you have applied by hand, run Deploy App on the row of ${app} in the window.`,
  ].join(' ');
}

export const answerTo = ({ steps = [] }: SqlOffer, order: SqlOrder | undefined): SqlAnswer => ({
  apply: order === 'apply' ? steps : [],
  dismiss: [],
});
