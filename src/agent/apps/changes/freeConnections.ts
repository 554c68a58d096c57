/**
 * New processes start while the old ones still run. If those leave too few database connections, a process that needs the database to
 * start would never replace them. An app at its limit is no evidence of that, and neither is an unknown error: only a refusal is.
 */
import { diagnose } from '../../../core/deploy/diagnosis/diagnose';
import { lacksConnection, lacksOwnConnection } from '../../../core/deploy/diagnosis/serviceRules';
import { isAboutData } from '../../../core/model/apps/checks';
import type { AppRecord } from '../../cluster/appRecord';
import { hasDatabaseRefused, rolesOf } from './refusedConnections';
import { AgentError } from '../../errors';
import type { Stream } from '../../stream';
import { now } from '../../system/timing';
import type { Agent } from '../agent';
import { serviceTargets } from '../containers/services';
import type { ChangeKind } from '../releases/changeKind';
import { withRestart } from '../releases/releases';
import { spareRoleOf } from '../variables/spareLogin';
import { OneByOne } from './oneByOne';
import { rollOut, rollOutInTurn, type RollOut } from './rollOut';
import { findShortage, hasTakenAll, waitForStopped } from './shortage';
import { returnWorkers, rollOutWithSpareLogin } from './withSpareLogin';

const isUnhealthy = (error: unknown): error is AgentError => error instanceof AgentError && error.code === 'unhealthy';
const namesNoCause = ({ lines = [], diagnosis = diagnose(lines) }: AgentError): boolean => diagnosis === undefined;
const hasOtherCause = (error: AgentError): boolean => !lacksConnection(error.lines ?? []) && !namesNoCause(error);
const countOf = ({ scale }: AppRecord, type: string): number => scale[type] ?? 0;

/** If other apps have the connections, they may take those of a stopped process too. So the app must have another one that serves. */
const mayHelp = (agent: Agent, old: AppRecord, { lines = [] }: AgentError): boolean =>
  lacksOwnConnection(lines) ||
  !lacksConnection(lines) ||
  countOf(old, 'web') > 1 ||
  findShortage(agent, old.name) !== undefined;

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

/** Like `rollOutInTurn`. If a new process fails and the database has refused a connection, the old processes make room. */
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
  const startedAt = now();
  const wasRefused = async (error: AgentError, roles: readonly string[]): Promise<boolean> =>
    lacksConnection(error.lines ?? []) || (await hasDatabaseRefused(agent, roles, now() - startedAt));
  const giveUp = (error: AgentError): AgentError =>
    what === 'restart' && hadTakenAll && !hasOtherCause(error)
      ? error.withMessage(
          `${error.message} ${old.name} has no database connections to spare. If that is the cause, scale all its process types to 0 and back.`,
        )
      : error;
  let failure: AgentError;
  try {
    return await rollOutInTurn(agent, stream, wanted);
  } catch (error) {
    const mayMakeRoom = old.database?.url !== undefined && (isAnyReplaced || added.length > 0);
    if (!mayMakeRoom || !isUnhealthy(error)) throw error;
    if (!mayHelp(agent, old, error) || !(await wasRefused(error, rolesOf(old)))) throw giveUp(error);
    failure = error;
  }
  await wanted.homePage?.end();
  const again = { ...wanted, app: withRestart(app, added) };
  // The spare login would also replace the types that must stay.
  if (hadTakenAll && added.length === kept.length) {
    onMakeRoom();
    try {
      const running = await rollOutWithSpareLogin(agent, stream, again);
      if (running !== undefined) return running;
    } catch (error) {
      if (!isUnhealthy(error)) throw error;
      // A process that has failed although it could connect is no reason to stop one that serves.
      if ([failure, error].some(hasOtherCause) || !(await wasRefused(error, rolesOf(old).map(spareRoleOf)))) {
        // A restart has no other release to return to.
        if (what !== 'restart') await returnWorkers(agent, stream, wanted);
        throw giveUp(error);
      }
      stream.send({
        event: 'warning',
        text: 'A new process has failed with the spare connections too. So old processes stop until there is room, and the site may pause.',
      });
      return await replaceOneByOne(agent, stream, again);
    }
  }
  // The database may have refused only old processes.
  if (hasOtherCause(failure)) throw failure;
  onMakeRoom();
  return await replaceOneByOne(agent, stream, again);
}
