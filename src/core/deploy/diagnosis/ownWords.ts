/** A variable's value may be an ordinary word, but hiding it in our own sentences would protect nothing, and would spoil them. */
import { isDeployFailure } from '../../model/deploys/deployFailure';
import { ClusterError } from '../../model/errors';

export interface OwnWords {
  /** These quote nothing. */
  readonly plain?: readonly string[];
  readonly advice?: string | undefined;
}

/** All that `Advice` takes from the output: a host, and the names of variables. */
const NAMES_IN_ADVICE = /(?<=\bthe )host [\w-]+|\b[A-Z\d_]+\b/g;
/** The report of a failed step first says what has failed. It quotes a program only after a colon, or in quotes. */
const LEAD = /^[^:"\n]{10,200}?(?:\.(?= |$)|(?=[:"]))/;

export function ownWordsOf(error: unknown): OwnWords {
  if (!isDeployFailure(error)) return {};
  const { step, advice, nextStep } = error;
  const cause = error.cause ?? error;
  // eslint-disable-next-line local/no-reading-messages -- Agents of every version send such a report as one text.
  const lead = step !== undefined && ClusterError.is(cause) ? LEAD.exec(cause.message)?.[0] : undefined;
  return { advice, plain: [nextStep ?? [], lead ?? []].flat() };
}

export function hideBesideOwnWords(text: string, own: OwnWords, hide: (text: string) => string): string {
  const { advice = '', plain = [] } = own;
  const around = (whole: string, [first, ...others]: readonly string[], hideRest: typeof hide): string =>
    first === undefined
      ? hideRest(whole)
      : whole
          .split(first)
          .map((part) => around(part, others, hideRest))
          .join(first);
  if (advice === '') return around(text, plain, hide);
  const shown = around(advice, plain, (part) => part.replaceAll(NAMES_IN_ADVICE, (name) => hide(name)));
  return text
    .split(advice)
    .map((part) => around(part, plain, hide))
    .join(shown);
}
