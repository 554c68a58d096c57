/** Libraries of which only one thing matters. The lists have spaces between their names. */
import { findPackage, findText, type Code, type Sign } from '../facts/code';
import { findUploadFolders } from '../facts/uploadFolders';
import type { Knowledge } from './framework';
import type { FrameworkLookup } from './frameworks';

const POSTGRES = `pg pg-promise pg-boss postgres slonik @prisma/adapter-pg @prisma/orm-postgres @mikro-orm/postgresql @payloadcms/db-postgres psycopg psycopg2 psycopg2-binary asyncpg pg8000 aiopg jackc/pgx lib/pq driver/postgres go-pg/pg tokio-postgres org.postgresql npgsql npgsql.entityframeworkcore.postgresql postgrex ext-pgsql ext-pdo_pgsql`;
const SQLITE = 'better-sqlite3 sqlite3 sqlite aiosqlite sqlite-utils mattn/go-sqlite3 rusqlite';
const OTHER_STORES = `mysql mysql2 mariadb mongoose mongodb mssql mysqlclient pymysql mysql-connector-python pymongo mongoengine motor trilogy mongoid go-sql-driver/mysql mongo-driver mysql-connector-j mysql-connector-java myxql spring-boot-starter-data-mongodb`;
/** These can't work without Redis. */
export const QUEUES = `bullmq bull bee-queue connect-redis @socket.io/redis-adapter django-redis django-rq rq arq channels-redis celery[redis] sidekiq resque laravel/horizon`;
export const REDIS = `ioredis redis valkey redis/go-redis go-redis/redis gomodule/redigo redix stackexchange.redis spring-boot-starter-data-redis`;
/** Servers that keep a visitor's session in one process, and reach it with several requests. */
export const STICKY = `socket.io engine.io sockjs primus @nestjs/platform-socket.io @feathersjs/socketio fastify-socket.io sails-hook-sockets python-socketio flask-socketio fastapi-socketio python-engineio sockjs-tornado streamlit gradio nicegui chainlit shiny googollee/go-socket.io zishang520/socket.io igm/sockjs-go socketioxide netty-socketio com.vaadin microsoft.aspnetcore.signalr`;
/** Timers that run in every process of an app. Queues that lock their jobs in a store, such as agenda and pg-boss, are not among them. */
export const SCHEDULERS = `node-cron cron croner cronosjs node-schedule node-schedule-tz toad-scheduler bree @nestjs/schedule @fastify/schedule fastify-cron @elysiajs/cron nuxt-cron nuxt-scheduler adonisjs-scheduler apscheduler flask-apscheduler django-apscheduler schedule aioschedule aiocron rocketry fastapi-scheduler fastapi-crons fastapi-utilities robfig/cron go-co-op/gocron jasonlvhit/gocron reugn/go-quartz rufus-scheduler quantum tokio-cron-scheduler clokwerk coravel`;
const UPLOADS = 'multer express-fileupload formidable @fastify/multipart koa-body flask-uploads flask-reuploaded';
/** With one of these, the uploads may go to a bucket, but many apps use one only if it is configured. */
const BUCKETS = `multer-s3 @aws-sdk/client-s3 @strapi/provider-upload-aws-s3 @payloadcms/storage-s3 cloudinary django-storages league/flysystem-aws-s3-v3`;

/** An app that has a client for PostgreSQL may use the others only in development. A bundler takes its client from the packages for development. */
export function findStore(code: Code, ask: FrameworkLookup): Knowledge['store'] | undefined {
  const declared = ask('store')[0]?.value;
  const as = (kind: Knowledge['store']['kind'], found: Sign | undefined) => found && { ...found, kind };
  return (
    (declared?.kind === 'postgres' ? declared : as('postgres', findPackage(code, POSTGRES, true))) ??
    as('other', findPackage(code, OTHER_STORES)) ??
    declared ??
    as('sqlite', findPackage(code, SQLITE))
  );
}

export const findBucketClient = (code: Code): Sign | undefined => findPackage(code, BUCKETS);

function commonFolderOf(folders: readonly string[]): string {
  const names = folders[0]?.split('/') ?? [];
  const differing = names.findIndex((name, index) => folders.some((folder) => folder.split('/')[index] !== name));
  return (differing < 0 ? names : names.slice(0, differing)).join('/');
}

/** A shared folder hides the image's files at its path, and these folders usually have some. */
const HAS_OWN_FILES = /^[./]*$|(?:^|\/)(?:src|dist|public|static|assets)(?:\/(?:images?|imgs?))?$/;

/** Undefined: the user has to name it. */
function chooseUploadFolder(code: Code): string | undefined {
  const folders = findUploadFolders(code);
  const mentions = (pattern: RegExp): boolean => findText(code, /\.[cm]?[jt]s$/, pattern).length > 0;
  if (folders.length === 0)
    return mentions(/\bmemoryStorage\(|\bmulter\(\)/) && !mentions(/["'`/]uploads\b/) ? undefined : 'uploads';
  const folder = commonFolderOf(folders.filter((each) => !/^\/?te?mp\b/.test(each)));
  const hasCode = [...code.texts.keys()].some((file) => file.startsWith(`${folder}/`));
  return hasCode || HAS_OWN_FILES.test(folder) ? undefined : folder;
}

/** Where the app keeps uploads on its own disk, unless it sends them to a bucket. */
export function findUploads(code: Code, ask: FrameworkLookup): Knowledge['uploads'] | undefined {
  const library = findPackage(code, UPLOADS);
  return ask('uploads')[0]?.value ?? (library && { ...library, path: chooseUploadFolder(code) });
}

const HOSTED_DRIVERS = '@neondatabase/serverless @vercel/postgres @netlify/neon @prisma/adapter-neon';
const IMPORTS_HOSTED = new RegExp(
  `["'](?:${HOSTED_DRIVERS.replaceAll(' ', '|')}|drizzle-orm/(?:neon|vercel)-\\w+)["']`,
);
const IMPORTS_PLAIN = /["'](?:pg|postgres|@prisma\/adapter-pg|drizzle-orm\/(?:node-postgres|postgres-js))["']/;

/** A driver that reaches only its vendor's PostgreSQL. Projects that have switched often still list it, or choose between two in one file. */
export function findHostedDriver(code: Code): Sign | undefined {
  const listed = findPackage(code, HOSTED_DRIVERS, true);
  if (listed === undefined) return undefined;
  const sources = [...code.texts].filter(([file]) => /\.[cm]?[jt]sx?$/.test(file));
  const [source] = sources.find(([, text]) => IMPORTS_HOSTED.test(text) && !IMPORTS_PLAIN.test(text)) ?? [];
  if (source !== undefined) return { sign: listed.sign, source };
  const hasOther = findPackage(code, `${POSTGRES} @prisma/client`, true) !== undefined;
  return hasOther ? undefined : listed;
}
