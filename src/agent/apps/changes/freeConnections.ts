/**
 * New processes start while the old ones still run. If those leave too few database connections, a process that needs the database to
 * start would never replace them.
 */
import { diagnose } from '../../../core/deploy/diagnosis/diagnose';
import { lacksConnection, lacksOwnConnection } from '../../../core/deploy/diagnosis/serviceRules';
import { isAboutData } from '../../../core/model/apps/checks';
import type { AppRecord } from '../../cluster/appRecord';
import { AgentError } from '../../errors';
import type { Stream } from '../../stream';
import { every } from '../../system/timing';
import type { Agent } from '../agent';
import { serviceTargets } from '../containers/services';
import type { ChangeKind } from '../releases/changeKind';
import { withRestart } from '../releases/releases';
import { OneByOne } from './oneByOne';
import { rollOut, rollOutInTurn, type RollOut } from './rollOut';
import { findShortage, hasTakenAll, RECOUNT_MS, waitForStopped } from './shortage';
import { returnWorkers, rollOutWithSpareLogin } from './withSpareLogin';

const isUnhealthy = (error: unknown): error is AgentError => error instanceof AgentError && error.code === 'unhealthy';
const namesNoCause = ({ lines = [], diagnosis = diagnose(lines) }: AgentError): boolean => diagnosis === undefined;
const hasOtherCause = (error: AgentError): boolean => !lacksConnection(error.lines ?? []) && !namesNoCause(error);
const countOf = ({ scale }: AppRecord, type: string): number => scale[type] ?? 0;

/** A process that exits frees its connections before the primary has counted them, so PostgreSQL's refusal in its output counts too. */
async function hasFailedAtLimit(agent: Agent, stream: Stream, old: AppRecord, error: AgentError): Promise<boolean> {
  const { lines = [] } = error;
  if (lacksOwnConnection(lines)) return true;
  // If other apps have the connections, they may take those of a stopped process too. So the app must have another one that serves.
  const mayLoseOne = countOf(old, 'web') > 1 || findShortage(agent, old.name) !== undefined;
  if (mayLoseOne && (lacksConnection(lines) || hasTakenAll(agent, ''))) return true;
  for await (const waited of every(250, stream.signal))
    if (hasTakenAll(agent, old.name) || !namesNoCause(error) || waited > RECOUNT_MS / 2) break;
  return hasTakenAll(agent, old.name);
}

/** The types that run, and that the change leaves alone or replaces. */
function sortTypes({ old, app }: RollOut) {
  const before = new Map(serviceTargets(old).map(({ type, generation }) => [type, generation]));
  const lasting = serviceTargets(app).filter(({ type }) => before.has(type));
  const kept = lasting.filter(({ type, generation }) => before.get(type) === generation).map(({ type }) => type);
  return { kept, isAnyReplaced: kept.length < lasting.length };
}

async function replaceOneByOne(agent: Agent, stream: Stream, wanted: RollOut): Promise<AppRecord> {
  const { old } = wanted;
  stream.send({
    event: 'warning',
    text: `A new process could not start while ${old.name} had no database connections to spare. So its processes are replaced one at a time, the old one first. Smaller pools or fewer processes make a change quicker.`,
  });
  const pace = new OneByOne(agent, stream, old);
  for (let left = Object.values(old.scale).reduce((sum, count) => sum + count, 0); ; left--) {
    try {
      return await rollOut(agent, stream, { ...wanted, pace });
    } catch (error) {
      // An old process that leaks takes whatever the others free, until its own turn has come.
      const isRefused = isUnhealthy(error) && lacksConnection(error.lines ?? []);
      if (!isRefused || findShortage(agent, old.name) === undefined || pace.next === undefined || left === 0)
        throw error;
      pace.force();
    }
  }
}

/** Like `rollOutInTurn`. If a new process fails while the app is at its limit of connections, the old processes make room. */
export async function rollOutWithConnections(
  agent: Agent,
  stream: Stream,
  what: ChangeKind,
  wanted: RollOut,
  onMakeRoom: () => void,
) {
  const { old, app } = wanted;
  const grown = Object.keys(app.scale).filter((type) => countOf(app, type) > countOf(old, type));
  if (what === 'scale' && grown.length > 0) await waitForStopped(agent, stream, old);
  // Before a restart, the user was asked about the files on the disks of all processes. Scaling up asks no such question.
  const hasData = old.checks?.findings.some(isAboutData) === true;
  const opensSite = what === 'scale' && grown.includes('web') && countOf(old, 'web') === 0 && !hasData;
  const { kept, isAnyReplaced } = sortTypes(wanted);
  // These two are the cures for a leak, which may be in a process of any type.
  const added = what === 'restart' || opensSite ? kept : [];
  const hadTakenAll = hasTakenAll(agent, old.name);
  let failure: AgentError;
  try {
    return await rollOutInTurn(agent, stream, wanted);
  } catch (error) {
    const mayMakeRoom = old.database?.url !== undefined && (isAnyReplaced || added.length > 0);
    if (!mayMakeRoom || !isUnhealthy(error)) throw error;
    if (!hadTakenAll && !(await hasFailedAtLimit(agent, stream, old, error))) throw error;
    failure = error;
  }
  const again = { ...wanted, app: withRestart(app, added) };
  const giveUp = (error: AgentError): AgentError =>
    error.withMessage(
      `${error.message} ${old.name} has no database connections to spare. If that is the cause, scale all its process types to 0 and back.`,
    );
  // The spare login would also replace the types that must stay.
  if (hadTakenAll && added.length === kept.length) {
    onMakeRoom();
    try {
      const running = await rollOutWithSpareLogin(agent, stream, again);
      if (running !== undefined) return running;
    } catch (error) {
      if (!isUnhealthy(error)) throw error;
      // A process that has failed although it could connect is no reason to stop one that serves.
      if (hasOtherCause(error)) {
        // A restart has no other release to return to.
        if (what !== 'restart') await returnWorkers(agent, stream, wanted);
        throw error;
      }
      if (what === 'restart' && !lacksConnection(error.lines ?? [])) throw giveUp(error);
      stream.send({
        event: 'warning',
        text: 'A new process has failed with the spare connections too. So old processes stop until there is room, and the site may pause.',
      });
    }
  }
  // A restart has no other release to return to, so another cause would keep the only process of a type down.
  if (what === 'restart' && hasOtherCause(failure) && serviceTargets(old).some(({ count }) => count === 1))
    throw giveUp(failure);
  onMakeRoom();
  return await replaceOneByOne(agent, stream, again);
}
