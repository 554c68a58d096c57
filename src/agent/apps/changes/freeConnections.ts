/**
 * New processes start while the old ones still run. If those have taken all the app's database connections, a process that needs the
 * database to start would never replace them.
 */
import { diagnose } from '../../../core/deploy/diagnosis/diagnose';
import { lacksConnection } from '../../../core/deploy/diagnosis/serviceRules';
import { isAboutData } from '../../../core/model/apps/checks';
import { STOP_SECONDS } from '../../../core/model/deploys/keptPlan';
import type { Container } from '../../../protocol';
import { readReported, readTroubles } from '../../cluster/peers';
import { patiently } from '../../docker/api';
import { AgentError } from '../../errors';
import type { Stream } from '../../stream';
import { every, SECOND } from '../../system/timing';
import type { Agent } from '../agent';
import type { ChangeKind } from '../releases/changeKind';
import { rollOut, rollOutInTurn, type RollOut } from './rollOut';
import { removeServices } from '../containers/services';

/** Swarm has killed every web process by then. A worker may take minutes, so it is waited for only while connections are short. */
const WEB_STOP_MS = 45 * SECOND;
/** The primary needs this long to count the connections again, and to share them among the app's databases. */
const RECOUNT_MS = 6 * SECOND;

const findShortage = (agent: Agent, app: string) =>
  readTroubles(agent.peers, app).find(({ kind }) => kind === 'connections');

function hasTakenAll(agent: Agent, app: string): boolean {
  const shortage = findShortage(agent, app);
  return shortage !== undefined && shortage.count === shortage.most;
}

const namesNoCause = ({ lines = [], diagnosis = diagnose(lines) }: AgentError): boolean => diagnosis === undefined;

async function waitForEnd(agent: Agent, stream: Stream, app: string, isEnding: (process: Container) => boolean) {
  const isLeft = () => readReported(agent.peers).containers.some((each) => each.app === app && isEnding(each));
  if (!isLeft()) return;
  stream.send({ event: 'step', step: 'start', text: 'Waiting for the old processes to close their connections' });
  for await (const waited of every(250, stream.signal)) {
    const limit = WEB_STOP_MS + (findShortage(agent, app) === undefined ? 0 : STOP_SECONDS.max * SECOND);
    if (!isLeft() || waited > limit) break;
  }
  for await (const waited of every(250, stream.signal))
    if (findShortage(agent, app) === undefined || waited > RECOUNT_MS) break;
}

/**
 * Like `rollOutInTurn`. If a restart fails because PostgreSQL refuses a connection, it stops all processes and tries again. So does the start of an
 * app that has no web process. No other change does, because it would close a site that may still work.
 */
export async function rollOutWithConnections(agent: Agent, stream: Stream, what: ChangeKind, wanted: RollOut) {
  const { old, app, checkLock } = wanted;
  const { name } = app;
  const hadNone = (type: string): boolean => (old.scale[type] ?? 0) === 0;
  const grown = Object.entries(app.scale).flatMap(([type, count]) => (count > (old.scale[type] ?? 0) ? type : []));
  if (what === 'scale' && grown.length > 0 && findShortage(agent, name) !== undefined)
    await waitForEnd(agent, stream, name, ({ type, state }) => state === 'stopping' || hadNone(type));
  // Before a restart, the user was asked about the files on the disks of all processes. Scaling up asks no such question.
  const hasData = old.checks?.findings.some(isAboutData) === true && !Object.keys(old.scale).every(hadNone);
  const opensSite = what === 'scale' && grown.includes('web') && hadNone('web') && !hasData;
  const mayStopAll = app.database?.url !== undefined && (what === 'restart' || opensSite);
  const hadTakenAll = hasTakenAll(agent, name);
  try {
    return await rollOutInTurn(agent, stream, wanted);
  } catch (error) {
    if (!mayStopAll || !(error instanceof AgentError) || error.code !== 'unhealthy') throw error;
    // An app whose pools are full may still serve its visitors. So a guess is enough only if it has no web process.
    if (!lacksConnection(error.lines ?? []) && !(opensSite && hadTakenAll && namesNoCause(error))) {
      const advice = `${name} has taken all its database connections. If that is the cause, scale all its process types to 0 and back.`;
      throw hadTakenAll ? error.withMessage(`${error.message} ${advice}`) : error;
    }
  }
  stream.send({
    event: 'warning',
    text: `A new process could not start, because ${name} has taken all its database connections. So all its processes are stopped first, which frees them.`,
  });
  await patiently(() => checkLock().then(() => removeServices(name)), stream.signal);
  await waitForEnd(agent, stream, name, ({ type }) => type === 'web' || findShortage(agent, name) !== undefined);
  return await rollOut(agent, stream, { ...wanted, running: { ...old, scale: {} } }).catch((error: unknown) => {
    if (!(error instanceof AgentError) || error.code !== 'unhealthy') throw error;
    throw error.withMessage(
      `${error.message} The old processes have ended, so ${name} is down until a process can start.`,
    );
  });
}
