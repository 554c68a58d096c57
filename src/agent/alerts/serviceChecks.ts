/** The checks of what runs on the nodes. They apply the same rules as the tree. */
import { ALSO_ERASED } from '../../core/model/apps/checks';
import { findDatabaseTrouble } from '../../core/model/data/database';
import { describeFolderProblem } from '../../core/model/data/folders';
import { capitalize } from '../../core/model/format';
import { describeResult, formatUtc } from '../../core/model/apps/jobs';
import { describeRedisUse, findRedisTrouble, isNearlyFull } from '../../core/model/data/redis';
import type { Agent } from '../apps/agent';
import { hasDataAtRisk } from '../checks/warnings';
import { readReported, type Reported } from '../cluster/peers';
import type { AppRecord } from '../cluster/appRecord';
import type { State } from '../cluster/state';
import { describeTrouble } from '../database/server/appTroubles';
import { readCopies, readDatabaseStatus } from '../database/server/status';
import { describeFolder } from '../folders/status';
import { describeHealth, incidentsOfRelease } from '../health/appHealth';
import { jobsOf } from '../jobs/definitions/describeJobs';
import { describeRedis } from '../redis/status';
import { MINUTE } from '../system/timing';
import type { Check } from './alarms';
import { checkBackups } from './backupChecks';
import { checkCertificates } from './certificateChecks';
import { plainName } from './messages';
import { findMaintenance } from './nodeChecks';
import { describeFailedRequests } from '../../core/model/apps/traffic';
import { judgeRequests } from '../traffic/recentRequests';

function checkRedis(agent: Agent, isDisturbed: boolean): Check[] {
  const up = agent.view.known.members.filter(({ address, isReachable }) => isReachable && agent.peers.answers(address));
  return describeRedis(agent).flatMap((redis): Check[] => {
    const subject = redis.app;
    const name = `The Redis of ${plainName(redis.app)}`;
    const trouble = findRedisTrouble(redis, up.length);
    const down = { cause: `${name} ${trouble ?? ''}.`, advice: 'See the warnings on its row in the Clusters view.' };
    const full = {
      cause: `${name} is nearly full: it uses ${describeRedisUse(redis)}, and refuses writes at its limit.`,
      advice: 'Delete keys with Open valkey-cli, or raise the limit in Redis Settings.',
    };
    return [
      { kind: 'redis', subject, problem: trouble === undefined ? undefined : down, isSuspended: isDisturbed },
      {
        kind: 'redisMemory',
        subject,
        problem: isNearlyFull(redis) ? full : undefined,
        isSuspended: redis.usedBytes === undefined,
      },
    ];
  });
}

export function checkFolders(agent: Agent, isDisturbed: boolean): Check[] {
  return agent.view.known.state.apps.flatMap(({ name, folder }) => {
    if (folder === undefined) return [];
    const { problems } = describeFolder(agent, folder);
    return (['folder', 'sqlite'] as const).map((kind): Check => {
      const found = problems.find((each) => (each.kind === 'sqlite') === (kind === 'sqlite'));
      const problem = found && describeFolderProblem(plainName(name), { ...found, nodes: found.nodes.map(plainName) });
      return { kind, subject: name, problem, isSuspended: isDisturbed };
    });
  });
}

/** Nodes remember incidents for an hour. */
const MEMORY_KILLS = 3;
/** A missed run is not reported if the job runs again within this time. */
const NEXT_RUN_MS = 4 * MINUTE;

function findAppProblem(app: AppRecord, reported: Reported): Check['problem'] {
  const name = plainName(app.name);
  if (incidentsOfRelease(app, reported).filter(({ kind }) => kind === 'outOfMemory').length >= MEMORY_KILLS)
    return {
      cause: `App ${name} keeps running out of memory.`,
      advice: `Run Show App Logs to find the cause, or ${typeof app.settings?.memoryMb === 'number' ? 'App Settings to raise its limit' : 'Scale App to run fewer processes'}.`,
    };
  if (describeHealth(app, reported).isFailing !== true) return undefined;
  return {
    cause: `App ${name} is failing: its processes keep exiting or fail their health check.`,
    advice: 'Run Show App Logs to find the cause, or Roll Back App.',
  };
}

function checkRequests({ peers, view, outages }: Agent, app: AppRecord, isDisturbed: boolean): Check {
  const { members, state } = view.known;
  const { failures, isUnclear = false } = judgeRequests(app, peers, {
    maintainedAt: state.alerts?.maintainedAt,
    calmSince: outages.calmSince(app),
    members,
  });
  const mayBeNodes = failures?.release === undefined && members.some(({ address }) => !peers.answers(address));
  const problem = failures && {
    cause: `The visitors of ${plainName(app.name)} get errors: ${describeFailedRequests(failures)}.`,
    advice: `${mayBeNodes ? 'The nodes that are down may be the cause. ' : ''}Run Show Dashboard and click the failures to see the log${failures.release === undefined ? '' : ', or run Roll Back App'}.`,
  };
  return { kind: 'requests', subject: app.name, problem, isSuspended: isDisturbed || isUnclear };
}

/** One alert stands for all files of an app. It does not name them, because their names come from the app. */
function checkData(app: AppRecord): Check {
  const problem = {
    cause: `App ${plainName(app.name)} keeps an SQLite database, JSON data or uploads on its own disk, and the next release erases them. ${ALSO_ERASED}`,
    advice: 'Click the warning under its row in the Clusters view.',
  };
  return { kind: 'data', subject: app.name, problem: hasDataAtRisk(app) ? problem : undefined };
}

/** If the processes of an app fail, its failed requests are no second problem. */
function checkApp(agent: Agent, app: AppRecord, reported: Reported, isDisturbed: boolean): Check[] {
  const problem = findAppProblem(app, reported);
  const isSuspended = isDisturbed || app.change !== undefined;
  const hasNoWebProcess = !reported.containers.some((each) => each.app === app.name && each.port !== undefined);
  return [
    { kind: 'app', subject: app.name, problem, isSuspended },
    checkRequests(agent, app, isSuspended || (problem !== undefined && hasNoWebProcess)),
    checkData(app),
  ];
}

/** The message about a dead node already counts the copies, so only the nodes that are up need one. */
function checkDatabase(agent: Agent, isSuspended: boolean): Check[] {
  const status = readDatabaseStatus(agent);
  if (status === undefined) return [];
  const { members } = agent.view.known;
  const up = members.filter(({ address, isReachable }) => isReachable && agent.peers.answers(address));
  const trouble = findDatabaseTrouble({ ...status, isCurrent: true, wantedCopies: members.length }, up.length);
  const areOnlyBehind = status.copies.length + (status.catchingUp?.length ?? 0) >= up.length;
  const remedy = areOnlyBehind ? 'If this lasts, see the warnings in the Clusters view.' : 'Run Repair Cluster.';
  const advice = status.isReadOnly ? 'The disks are nearly full. Run Open psql to delete data.' : remedy;
  const problem = trouble === undefined ? undefined : { cause: `${capitalize(trouble)}.`, advice };
  return [{ kind: 'database', subject: '', problem, isSuspended }];
}

function checkDatabaseClients(agent: Agent, isDisturbed: boolean): Check[] {
  const troubles = readCopies(agent).find(({ appTroubles }) => appTroubles !== undefined)?.appTroubles;
  return ['', ...agent.view.known.state.apps.map(({ name }) => name)].flatMap((subject) =>
    (['connections', 'locks'] as const).map((kind) => {
      const trouble = troubles?.find((each) => each.app === subject && each.kind === kind);
      const problem = trouble && describeTrouble(trouble, plainName);
      return { kind, subject, problem, isSuspended: isDisturbed || troubles === undefined };
    }),
  );
}

/** The message leaves out the job's command, which may contain a secret. */
function checkJobs({ apps, cron, alerts }: State, isDisturbed: boolean): Check[] {
  return apps.flatMap(jobsOf).flatMap(({ id, app, name }): Check[] => {
    const { last, missed, run } = cron?.find((record) => record.id === id) ?? {};
    const about = { kind: 'job', subject: `${name} of ${app}` } as const;
    const job = `The scheduled job ${plainName(about.subject)}`;
    const plannedUntil = (alerts?.maintainedAt ?? 0) + MINUTE;
    // Unlike the tree, alerts ignore a run that was missed because the previous run was still in progress.
    if (missed !== undefined && missed.lastAt > (last?.endedAt ?? 0)) {
      const problem = {
        cause: `${job} missed its run at ${formatUtc(missed.lastAt)}.`,
        advice: 'Use Run Scheduled Job Now to start it manually.',
      };
      const isSuspended = isDisturbed || run !== undefined || missed.lastAt < plannedUntil;
      return [{ ...about, problem, isSuspended, extraDelayMs: NEXT_RUN_MS }];
    }
    if (last === undefined) return [];
    if (last.outcome === 'succeeded') return [{ ...about, problem: undefined }];
    const problem = {
      cause: `${job} ${describeResult(last)}.`,
      advice: 'Run Show App Logs to find the cause. Then repeat the job with Run Scheduled Job Now.',
    };
    const wasPlanned = last.outcome === 'interrupted' && last.startedAt < plannedUntil;
    return [{ ...about, problem, isSuspended: isDisturbed || wasPlanned }];
  });
}

function checkReservedIp({ mover }: State): Check[] {
  if (mover === undefined) return [];
  const problem = {
    cause: "The provider rejects the reserved IP token or does not answer, so the address can't leave a dead node.",
    advice: 'Run Give Reserved IP Token.',
  };
  return [{ kind: 'reservedIp', subject: '', problem: mover.problem === undefined ? undefined : problem }];
}

export function checkServices(agent: Agent): Check[] {
  const { state } = agent.view.known;
  const reported = readReported(agent.peers);
  const isDisturbed = findMaintenance(state) !== undefined || !agent.view.hasQuorum;
  return [
    ...checkDatabase(agent, isDisturbed),
    ...checkDatabaseClients(agent, isDisturbed),
    ...checkRedis(agent, isDisturbed),
    ...checkBackups(agent),
    ...checkReservedIp(state),
    ...state.apps.flatMap((app) => checkApp(agent, app, reported, isDisturbed)),
    ...checkJobs(state, isDisturbed),
    ...checkFolders(agent, isDisturbed),
    ...checkCertificates(state),
  ];
}
