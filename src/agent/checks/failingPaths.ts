/** Decides which paths of a release keep failing. There is no I/O here. */
import { HOUR } from '../../core/model/measures';
import { MAX_SUBJECT } from '../../protocol/checks';
import type { GoodAnswers } from '../router/goodAnswers';
import { hideTokens } from '../../core/hiding/hideTokens';
import type { FailedRequest } from '../traffic/failedRequests';

/** So many failures in a row are enough for any path. */
const IN_A_ROW = 3;
/** For so long after a release, its owner may be trying each form just once. */
const TRIAL_MS = HOUR;
/** Among more recent requests, one failed page may be an exception. */
const FEW_REQUESTS = 30;
/** A user does not try so many paths within minutes. */
const SCANNED_PATHS = 10;

const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];
/** What scanners and browsers ask any site for: hidden files, files by their type, other software, and malformed paths. */
const GUESSED_PATH =
  /\/\.|\.(?:php\d?|aspx?|jsp|cgi|env|ini|ya?ml|sql|bak|zip|gz|xml|txt|ico|png|map)(?:\/|$)|\/(?:wp-|cgi-bin|phpmyadmin|actuator)|\/\/|[;\\<]|%(?:2e|2f|5c|0|c0|ff|(?![\da-f]{2}))/i;

/** A page whose code is a file, with that file's name. */
export const PAGE_FILE = /(?<=\/)[^/]*\.(?:php\d?|aspx?|jsp|cgi)(?=\/|$)/i;

export interface Evidence {
  /** From all routers, oldest first. */
  readonly failures: readonly FailedRequest[];
  readonly answers: readonly GoodAnswers[];
  readonly releasedAt: number;
  /** How many requests the app has had in the last minutes. */
  readonly requests: number;
  /** The names of the image's files of that kind. */
  readonly pageFiles: ReadonlySet<string>;
}

/** `POST /signup` */
export const nameRequest = ({ method, path }: FailedRequest): string =>
  `${method} ${hideTokens(path)}`.replaceAll(/[^ -~]/g, '?').slice(0, MAX_SUBJECT);

/** Names that differ only in their ids have the same route, and share a warning. */
export const routeOf = (name: string): string => name.replaceAll(/\/\d+(?=\/|$)/g, '/ID');

export const lastGoodAnswer = (answers: readonly GoodAnswers[], key: number): number =>
  Math.max(0, ...answers.filter((each) => each.key === key).map(({ lastAt }) => lastAt));

function isDuringScan({ method }: FailedRequest, { failures }: Evidence): boolean {
  const names = failures.filter((each) => each.method === method).map(nameRequest);
  return new Set(names.map(routeOf)).size > SCANNED_PATHS;
}

function failuresNeeded(request: FailedRequest, evidence: Evidence): number {
  const { key, method, path, outcome, endedAt } = request;
  const { answers, releasedAt, requests, pageFiles } = evidence;
  if (!METHODS.includes(method) || outcome === 501) return Infinity;
  const withoutOwnPage = path.replace(PAGE_FILE, (name) => (pageFiles.has(name) ? 'page' : name));
  if (GUESSED_PATH.test(withoutOwnPage) && lastGoodAnswer(answers, key) === 0) return Infinity;
  // An app answers with 503 while it gets ready.
  if (endedAt - releasedAt > TRIAL_MS || outcome === 503 || isDuringScan(request, evidence)) return IN_A_ROW;
  const good = answers
    .filter((each) => each.key === key && each.lastAt > releasedAt)
    .reduce((sum, { count }) => sum + count, 0);
  if (good > 0) return Math.min(IN_A_ROW, good + 1);
  // A path with an id is new each time, however well its route works.
  const hasId = routeOf(hideTokens(path)) !== path;
  const isForm = method !== 'GET' && !hasId;
  return isForm || requests <= FEW_REQUESTS ? 1 : 2;
}

/** The last failure of each such path. */
export function findFailingPaths(evidence: Evidence): FailedRequest[] {
  const { failures, answers } = evidence;
  const inARow = failures.filter(({ key, endedAt }) => endedAt > lastGoodAnswer(answers, key));
  return [...new Map(inARow.map((each) => [each.key, each])).values()].filter(
    (last) => inARow.filter(({ key }) => key === last.key).length >= failuresNeeded(last, evidence),
  );
}
