/** All records together. Their objects are loose, so that an agent keeps what a newer one has written. */
import { RedisRecord, withTermMembers } from './redisRecord';
import * as v from 'valibot';
import { readDocker } from '../docker/api';
import { DatabaseServerRecord } from './databaseServerRecord';
import { CertificateRecord, HttpsRecord } from './httpsRecords';
import { Config, RECORD, recordOf } from './recordStore';
import { BackupsRecord } from '../../protocol/backups';
import { AlertsRecord } from './alertsRecord';
import { RebootsRecord } from './rebootsRecord';
import { CronRecord } from '../../protocol/jobs';
import { AppRecord, appName } from './appRecord';
import { DatabaseRecord, databaseRecordName } from './databaseRecord';
import { DomainRecord, domainName } from './domainRecord';
import { installedName, InstalledRecord } from './installedRecord';
import { ClusterRecord } from './clusterRecord';
import { GitRecord } from './gitRecord';
import { TurnRecord } from './turnRecord';
import { MoverRecord } from './moverRecord';

export const State = v.object({
  git: v.optional(GitRecord),
  turn: v.optional(TurnRecord),
  reboots: v.optional(RebootsRecord),
  mover: v.optional(MoverRecord),
  cluster: v.optional(ClusterRecord),
  apps: v.array(AppRecord),
  domains: v.array(DomainRecord),
  databases: v.optional(v.array(DatabaseRecord)),
  databaseServer: v.optional(DatabaseServerRecord),
  redis: v.optional(RedisRecord),
  backups: v.optional(BackupsRecord),
  alerts: v.optional(AlertsRecord),
  cron: v.optional(v.array(CronRecord)),
  https: v.optional(HttpsRecord),
  certificates: v.optional(v.array(CertificateRecord)),
  installed: v.optional(v.array(InstalledRecord)),
  /** The names of the records that are damaged, or that only a newer agent understands. */
  unreadable: v.optional(v.array(v.string())),
});
export type State = v.InferOutput<typeof State>;

export const listRecords = (idleMs: number) =>
  readDocker(v.array(Config), '/configs', { filters: { label: [RECORD] }, idleMs });

export const readState = async (idleMs = 10_000): Promise<State> => parseState(await listRecords(idleMs));

/** By their text: the records of the last read, with the schema that each has passed. Few of them change between two reads. */
let lastParsed = new Map<string | undefined, { readonly record: unknown; schema?: v.GenericSchema }>();

export function parseState(configs: v.InferOutput<typeof Config>[]): State {
  const entries = configs
    .sort((a, b) => (a.Spec.Name < b.Spec.Name ? -1 : 1))
    .map((config) => {
      const text = config.Spec.Labels[RECORD];
      return [text, lastParsed.get(text) ?? { record: recordOf(config) }] as const;
    });
  lastParsed = new Map(entries);
  const records = entries.map(([, { record }]) => record);
  const all = <Schema extends v.GenericSchema>(schema: Schema): v.InferInput<Schema>[] =>
    entries.flatMap(([, parsed]) => {
      if (parsed.schema === undefined && v.is(schema, parsed.record)) parsed.schema = schema;
      return parsed.schema === schema ? [parsed.record] : [];
    });
  const state = {
    turn: all(TurnRecord)[0],
    reboots: all(RebootsRecord)[0],
    mover: all(MoverRecord)[0],
    cluster: all(ClusterRecord)[0],
    git: all(GitRecord)[0],
    apps: all(AppRecord),
    domains: all(DomainRecord),
    databaseServer: all(DatabaseServerRecord)[0],
    redis: all(RedisRecord)[0],
    backups: all(BackupsRecord)[0],
    alerts: all(AlertsRecord)[0],
    databases: all(DatabaseRecord),
    cron: all(CronRecord),
    https: all(HttpsRecord)[0],
    certificates: all(CertificateRecord),
    installed: all(InstalledRecord),
  };
  const read = new Set<unknown>(Object.values(state).flat().filter(Boolean));
  return {
    ...state,
    redis: state.redis && withTermMembers(state.redis),
    unreadable: configs.flatMap(({ Spec }, index) => (read.has(records[index]) ? [] : Spec.Name)),
  };
}

/** An unreadable record may refer to any service, domain, release, image or certificate. Remove what seems unused only if this holds. */
export const isUnderstood = ({ unreadable = [] }: State): boolean => unreadable.length === 0;

/** Puts the last readable version in the place of each unreadable record, so that routers keep serving its app. */
export function withLastReadable(state: State, last: State): State {
  if (isUnderstood(state)) return state;
  const isUnreadable = (name: string): boolean => state.unreadable?.includes(name) === true;
  const { certificates = [] } = state;
  const certified = new Set(certificates.map(({ domain }) => domain));
  return {
    ...state,
    // These are never removed.
    databaseServer: state.databaseServer ?? last.databaseServer,
    redis: state.redis ?? last.redis,
    cluster: state.cluster ?? last.cluster,
    git: state.git ?? last.git,
    https: state.https ?? last.https,
    apps: [...state.apps, ...last.apps.filter(({ name }) => isUnreadable(appName(name)))],
    domains: [...state.domains, ...last.domains.filter(({ domain }) => isUnreadable(domainName(domain)))],
    databases: state.databases?.concat(
      last.databases?.filter(({ app }) => isUnreadable(databaseRecordName(app))) ?? [],
    ),
    certificates: [...certificates, ...(last.certificates ?? []).filter(({ domain }) => !certified.has(domain))],
    installed: state.installed?.concat(last.installed?.filter((each) => isUnreadable(installedName(each))) ?? []),
  };
}
