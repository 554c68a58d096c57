/** Decides where each environment variable of an app comes from. What the user wrote wins, unless it can't be right in the cluster. */
import { escapeReferences, referenceTo as refer } from '../../../core/deploy/file/references';
import { isPublicName, isSecretName, withoutPublicPrefix } from '../../../core/model/apps/buildVariables';
import { checkConfigKey } from '../../../core/model/nameRules';
import { findHost, hostIn, isLocal } from '../../../core/deploy/env/hosts';
import { guardsLogin } from '../../../core/deploy/env/nameWords';
import { namesDebugMode } from '../../../core/deploy/env/ownRules';
import { KEY, type Secret } from '../../../core/deploy/project/frameworks/framework';
import { findAddress, findReference, followService } from './addresses';
import { findAppendedPaths } from './apiCalls';
import { findDatabaseValue, pointUrl } from './databaseVariables';
import { isLoginOption, isSigningKey, looksSecret } from './secretNames';
import {
  findAddressInOneApp,
  findApiAddress,
  findOwnAddress,
  findFrontEndAddress,
  isForApi,
  namesApi,
} from './siteVariables';
import { isStatic } from './staticPages';
import { filled, envFileValueOf, type Surroundings, type ExaminedVariable } from './examinedVariable';
import { isPlaceholder, isRemote, OF_ANOTHER } from './variableSigns';
import type { QUESTIONS, UNSET } from './variableWords';
import type { Question } from '../../../core/deploy/drafts/planner';

/** With none of these, the draft passes over the variable in silence. */
export interface Outcome {
  readonly set?: string | Secret;
  /** It is the address of the site's API. */
  readonly isApi?: boolean;
  /** The plan has made the text up, such as `production` or `/api`. */
  readonly isMadeUp?: boolean;
  /** No rule has found fault with the text that the project's files have. */
  readonly isAsWritten?: boolean;
  /** Why the deploy asks for it. */
  readonly ask?: keyof typeof QUESTIONS;
  readonly offer?: string;
  readonly unset?: keyof typeof UNSET | undefined;
  /** The owner is asked whether the app gets the text that its files have instead. */
  readonly asWritten?: Omit<Question, 'id'>;
}

/** Undefined: the rule does not apply. */
type Rule = (value: ExaminedVariable, around: Surroundings) => Outcome | undefined;

/** The first that applies decides. */
const RULES: readonly Rule[] = [
  dropInvalidName,
  replaceSqliteUrl,
  pointToDatabase,
  leaveToCluster,
  pointToStore,
  choosePostgres,
  leavePortToImage,
  fillInPort,
  switchToProduction,
  turnDebugOff,
  replaceUnfitChoice,
  replaceFormerApi,
  pointToApi,
  pointToFrontEnd,
  findApiOfSingleApp,
  fillInAddress,
  replaceLocalhostInFrontEnd,
  leaveToBuild,
  generateAppSecret,
  generateSigningKey,
  askInsteadOfSecretInRepository,
  dropUnreachable,
  setSharedValue,
  leaveEmptyValueAlone,
  nameSecretThatIsRead,
  completeLoginOption,
  listNameWithoutValue,
  setSafeExample,
  offerExample,
];

const NAME_LENGTH = 200;
const FOR_DEVELOPMENT = /(?:^|\.)(?:dev|development|local|debug|test|1|true|on|yes)$/i;
/** Code reads these to learn where it runs. */
const OF_RUNTIME =
  /^(?:HOME|HOSTNAME|PATH|PWD|NEXT_RUNTIME|(?:VERCEL|REPL|REPLIT|RAILWAY|RENDER|FLY|HEROKU)(?:_\w+)?)$/;
const OTHER_ENGINE = /^(django\.db\.backends\.)?(?:(?:better-)?sqlite3?|mysql2?|mariadb)$/i;
/** The words by which apps choose a store. */
const NAMES_STORE = {
  database: /^(?:django\.db\.backends\.)?(?:pg|pgsql|postgres\w{0,12})(?:\+\w+)?(?::\/\/)?$/,
  redis: /^redis$/,
};

const set = (value: string | Secret): Outcome => ({ set: value });

const madeUp = (value: string): Outcome => ({ set: value, isMadeUp: true });

const askIfRequired = ({ isRequired }: ExaminedVariable, unset?: Outcome['unset']): Outcome =>
  isRequired === true ? { ask: 'noValue' } : { unset };

/** The best text that a file has for the variable, as the cluster needs it. Undefined: it points to something that the cluster lacks. */
const textInCluster = (value: ExaminedVariable, around: Surroundings): string | undefined =>
  followService(
    value.name,
    escapeReferences(value.written ?? filled(value.example) ?? envFileValueOf(value) ?? ''),
    around,
  );

/** It has the name of a secret, or is the address of a server outside with a password in it. */
function isSecret({ name, sample, written }: ExaminedVariable, { hosts }: Surroundings): boolean {
  const hasLogin = /:\/\/[^/:]*:[^/@]+@/.test(sample) && isRemote(name, written, hosts);
  return hasLogin || (isSecretName(name) && !/^(?:true|false)$/i.test(sample));
}

function dropInvalidName({ name }: ExaminedVariable): Outcome | undefined {
  return checkConfigKey(name, NAME_LENGTH) === undefined ? undefined : { unset: 'invalidName' };
}

/** The app would keep its data in a file, beside the empty database that it gets. */
function replaceSqliteUrl(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const { name, written = '' } = value;
  const isSqlite = /^(?:sqlite3?(?:\+\w+)?:|file:.*\.(?:db|sqlite3?)\b)/.test(written) && !OF_ANOTHER.test(name);
  if (!isSqlite || !around.stores.includes('database') || isPublicName(name)) return undefined;
  const url = around.provided.includes(name) ? undefined : pointUrl({ ...value, sample: '' }, around);
  if (url === undefined) return undefined;
  return {
    set: url,
    asWritten: {
      title: `${name} points to an SQLite file. Where should the app keep its data?`,
      answers: [
        { label: 'In PostgreSQL', detail: `${name} is set to the address of the database that this plan adds` },
        { label: 'In the SQLite File', detail: 'Each process has its own file, and loses it at every deploy' },
      ],
      warning: `${name} is set to the address of the app's PostgreSQL database. Your files set it to an SQLite file, which would be lost at every deploy. To change that, use Set App Configuration.`,
    },
  };
}

function pointToDatabase(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const text = findDatabaseValue(value, around);
  return text === undefined ? undefined : set(text);
}

/** A driver in the scheme, as in postgresql+asyncpg, is the only reason to compose one of the cluster's own URLs. */
function leaveToCluster(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  if (!around.provided.includes(value.name)) return undefined;
  return findReference(value, around)?.text.includes('+') === true ? undefined : {};
}

function pointToStore(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const reference = findReference(value, around);
  return reference && set(reference.text);
}

/** The app would go on without the database that it gets. Only Django's word for PostgreSQL is known. */
function choosePostgres(value: ExaminedVariable, { stores }: Surroundings): Outcome | undefined {
  const { name, written, example, fallback, sample } = value;
  // A variable in .env does not count unless it is sent.
  if (!stores.includes('database') || NAMES_STORE.database.test(written ?? example ?? '')) return undefined;
  if (written !== undefined && !/DB|DATABASE|SQL/.test(name)) return undefined;
  const engine = OTHER_ENGINE.exec(written ?? filled(fallback) ?? sample);
  if (engine === null) return undefined;
  return engine[1] === undefined ? { ask: 'engine' } : set(`${engine[1]}postgresql`);
}

/** The port of the developer's computer would take the place of the image's own. */
function leavePortToImage({ name, value, own }: ExaminedVariable): Outcome | undefined {
  return name === 'PORT' && value === undefined ? { unset: own && 'forDevelopment' } : undefined;
}

/** Without it, the server would listen on a random port. */
function fillInPort(value: ExaminedVariable, { port, variables, site, app }: Surroundings): Outcome | undefined {
  const { name, isRead, lacksDefault, fallback } = value;
  if (!/^(?:APP|API|SERVER|BACKEND|HTTP|WEB|LISTEN)_(?:CONTAINER_)?PORT$/.test(name) || port === undefined)
    return undefined;
  const isOpen = isRead === true && lacksDefault !== false && (value.value ?? fallback) === undefined;
  const isOwnPort = site?.frontEnd !== app && variables.get('PORT')?.isRead !== true;
  return isOpen && isOwnPort ? madeUp(String(port)) : undefined;
}

const isForProduction = (written: string | undefined): boolean =>
  written !== undefined && !FOR_DEVELOPMENT.test(written);

function switchToProduction({ meaning, written }: ExaminedVariable): Outcome | undefined {
  if (typeof meaning !== 'object' || !('switchTo' in meaning) || isForProduction(written)) return undefined;
  return madeUp(meaning.switchTo);
}

/** Some code takes any text for true, even "False" or "0". So the switch stays unset or empty, unless the code is known to need a word. */
function turnDebugOff(value: ExaminedVariable): Outcome | undefined {
  const { name, offWord, needsWord, isRead, isRequired, fallback, sample, written } = value;
  if (!namesDebugMode(name) || isForProduction(written)) return undefined;
  const isOfFramework = /^(?:DJANGO_|FLASK_)?DEBUG$/.test(name);
  const isSwitch = /^(?:[01]|true|false|on|yes)?$/i.test(sample);
  const isOnByDefault = FOR_DEVELOPMENT.test(fallback ?? '');
  if (!isOfFramework && !(isSwitch && (written !== undefined || isRequired === true || isOnByDefault)))
    return undefined;
  if (offWord !== undefined) return madeUp(offWord);
  // Flask also reads its switch from .flaskenv, unless the variable is set.
  const isKnown = name !== 'FLASK_DEBUG' && (isRead === true || !isOfFramework);
  if ((isKnown && isRequired !== true && !isOnByDefault) || !isSwitch)
    return written === undefined ? {} : { unset: 'forDevelopment' };
  if (needsWord !== true) return madeUp('');
  return madeUp(/^\d$/.test(fallback ?? sample) ? '0' : fallback === 'true' ? 'false' : 'False');
}

/** The example counts too, because the user may choose it. */
function replaceUnfitChoice({ meaning, written, example }: ExaminedVariable): Outcome | undefined {
  if (typeof meaning !== 'object' || !('unfit' in meaning)) return undefined;
  const choices = written === undefined ? [meaning.fallback, example] : [written];
  return choices.includes(meaning.unfit) ? madeUp(meaning.fit) : undefined;
}

/** The files name a host outside for the API that the plan deploys. It may belong to a stranger by now. */
function replaceFormerApi(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const { name, written } = value;
  if (written === undefined || !isRemote(name, written, around.hosts)) return undefined;
  const unwritten = { ...value, written: undefined };
  const outcome = pointToApi(unwritten, around) ?? pointToApiByCalls(unwritten, around);
  if (outcome === undefined) return undefined;
  const host = hostIn(name, written) ?? '';
  return {
    ...outcome,
    asWritten: {
      title: `${name} points to ${host}. Which API should the front end call?`,
      answers: [
        { label: 'The API in the Cluster', detail: `${name} is set to the address of the API that this plan deploys` },
        { label: host, detail: 'The data that visitors enter is sent to that host' },
      ],
      warning: `${name} is set to the address of the API in the cluster, although your files set it to ${host}. To call that host, use Set App Configuration and deploy again.`,
    },
  };
}

/** Whatever its name is, the API has a route for each path that the front end appends to it. */
function pointToApiByCalls(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const { site, app, needs } = around;
  if (site?.frontEnd !== app || site.answers === undefined || !/^\w+$/.test(value.name)) return undefined;
  const paths = findAppendedPaths(value.name, needs.pageTexts);
  const address = paths.length > 0 && paths.every(site.answers) ? findApiAddress(value, site, around) : undefined;
  return address === undefined ? undefined : { ...madeUp(address), isApi: true };
}

function pointToApi(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const { site, app } = around;
  if (site?.frontEnd !== app || !isForApi(value, site, around)) return undefined;
  const address = findApiAddress(value, site, around);
  if (address !== undefined) return { ...madeUp(address), isApi: true };
  // With an empty default, the front end calls its own address.
  return value.sample === '' && value.fallback === '' ? undefined : { ask: 'apiAddress' };
}

function pointToFrontEnd(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const { site, app } = around;
  if (site?.api !== app) return undefined;
  const origin = findFrontEndAddress(value, site);
  if (origin !== undefined) return set(origin);
  const own = findOwnAddress(value, site, around);
  return own === undefined ? undefined : set(own);
}

/** What the front end gets if the plan sets nothing. */
function textInFrontEnd(
  { name, written, own, fallback }: ExaminedVariable,
  { builtIn, needs }: Surroundings,
): string | undefined {
  const inDockerfile = new RegExp(String.raw`\s${name}=["']?([^\s"'$]+)`).exec(needs.image.text)?.[1];
  return written ?? inDockerfile ?? filled(builtIn.has(name) ? own?.value : undefined) ?? fallback;
}

/** For the only app of a folder. Static front ends are not their own API, even if they have its port. */
function findApiOfSingleApp(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const { name, lacksDefault } = value;
  if (!isPublicName(name) || !namesApi(name) || around.internalHosts.length > 0) return undefined;
  const text = textInFrontEnd(value, around);
  // With a path as its default, the front end calls its own address already.
  if (value.fallback?.startsWith('/') === true && text === value.fallback && value.written === undefined) return {};
  const lacksAddress = text === undefined ? lacksDefault === true : isLocal(hostIn(name, text));
  if (!lacksAddress) return undefined;
  if (isStatic(around)) return { ask: text === undefined ? 'apiAddress' : 'localhost' };
  const address = findAddressInOneApp(value, around);
  return address === undefined ? undefined : { ...madeUp(address), isApi: true };
}

/** In a page, localhost is the visitor's computer. */
function replaceLocalhostInFrontEnd(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const { name } = value;
  const buildsFrontEnd = /\b(?:node|npm|pnpm|yarn|bun)\b/.test(around.needs.image.text);
  if (!isPublicName(name) || !buildsFrontEnd || !isLocal(hostIn(name, textInFrontEnd(value, around) ?? '')))
    return undefined;
  const isOwnAddress = /^(?:APP|SITE|FRONTEND|CLIENT)_URL$/.test(withoutPublicPrefix(name));
  return isOwnAddress ? set(refer(around.app, 'url')) : { ask: 'localhost' };
}

/** The build takes it from `.env` by itself. */
function leaveToBuild(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const { name, own } = value;
  if (!around.builtIn.has(name) || filled(own?.value) === undefined || filled(value.value) !== undefined)
    return undefined;
  return {};
}

function fillInAddress(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const address = findAddress(value, around);
  return address === undefined ? undefined : set(address);
}

/** Only the app has to know such a secret, so any random one will do. */
function generateAppSecret({ meaning }: ExaminedVariable): Outcome | undefined {
  return typeof meaning === 'object' && 'bytes' in meaning ? set(meaning) : undefined;
}

function generateSigningKey({ name, isSessionKey }: ExaminedVariable): Outcome | undefined {
  return isSessionKey === true || isSigningKey(name) ? set(KEY) : undefined;
}

/** A secret in the repository is not secret, so the plan never sets it. */
function askInsteadOfSecretInRepository(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  if (!isSecret(value, around)) return undefined;
  const { written, fallback = '', example = '', isRequired, shape } = value;
  // Unlike an example, the code's own default would go live, even if it is `changeme`.
  if (!/^(?:None)?$/.test(fallback)) return { ask: 'defaultInCode' };
  if (written !== undefined) return { ask: 'inRepository' };
  const hasExample = isRequired !== false && !isPlaceholder(example);
  const isTakenByCompose = filled(shape) !== undefined && envFileValueOf(value) !== undefined;
  return hasExample || isTakenByCompose ? { ask: 'noValue' } : undefined;
}

function dropUnreachable(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  return textInCluster(value, around) === undefined ? askIfRequired(value, 'unreachable') : undefined;
}

function setSharedValue(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  return value.written === undefined ? undefined : { set: textInCluster(value, around) ?? '', isAsWritten: true };
}

function leaveEmptyValueAlone({ value }: ExaminedVariable): Outcome | undefined {
  return value === '' ? {} : undefined;
}

/** The code may have a default that the plan can't see, so each has a line of its own. */
function nameSecretThatIsRead(value: ExaminedVariable, { needs }: Surroundings): Outcome | undefined {
  const { name, isRead, isRequired, fallback = '', sample } = value;
  if (isRead !== true || !looksSecret(name) || /^(?:true|false)$/i.test(sample) || OF_RUNTIME.test(name))
    return undefined;
  if (!/^(?:None)?$/.test(fallback)) return { ask: 'defaultInCode' };
  if (isRequired === true || needs.otherHosts?.askedNames.includes(name) === true) return { ask: 'noValue' };
  return { ask: guardsLogin(name) ? 'noValue' : 'optionalSecret' };
}

function completeLoginOption({
  name,
  isRead,
  lacksDefault,
  fallback,
  example,
  source,
}: ExaminedVariable): Outcome | undefined {
  if (!isLoginOption(name) || isRead !== true || lacksDefault === false || fallback !== undefined) return undefined;
  const usable = /(?:COOKIE|NAME)$/.test(name) ? /^[\w.-]{1,50}$/ : /^(?:\d[\w ]{0,20}|HS\d+)$/;
  if (example !== undefined && usable.test(example)) return set(example);
  // Go has no operator for a default, so the plan often misses one there. But an example that lists the name expects a value.
  return lacksDefault === true && (!source.endsWith('.go') || example !== undefined) ? { ask: 'noValue' } : undefined;
}

/** A placeholder is no value, and neither is the example of a secret. */
function listNameWithoutValue(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const { name, example, lacksDefault } = value;
  const hasExample = filled(example) !== undefined && !isPlaceholder(textInCluster(value, around) ?? '');
  if (hasExample && !isSecret(value, around)) return undefined;
  const isExpected = example !== undefined || (lacksDefault === true && !OF_RUNTIME.test(name));
  return askIfRequired(value, isExpected && envFileValueOf(value) === undefined ? 'empty' : undefined);
}

/** An example is safe if it names another app or a store of the plan, or if it is required and names no server or person. */
function setSafeExample(value: ExaminedVariable, around: Surroundings): Outcome | undefined {
  const text = textInCluster(value, around) ?? '';
  const namesApp = text !== value.example;
  const namesStore = around.stores.some((store) => NAMES_STORE[store].test(text));
  const isNeutral = findHost(value.name, text) === undefined && !text.includes('@');
  return namesApp || namesStore || (value.isRequired === true && isNeutral) ? set(text) : undefined;
}

/** Any other example is written for a developer's computer, or for its author's servers. */
function offerExample(value: ExaminedVariable): Outcome {
  return { offer: value.example ?? '', ...askIfRequired(value) };
}

export function decide(value: ExaminedVariable, around: Surroundings): Outcome {
  for (const rule of RULES) {
    const outcome = rule(value, around);
    // The app only compares it with what a visitor enters, and without it may let anyone in.
    if (outcome?.ask !== undefined && guardsLogin(value.name)) return set(KEY);
    if (outcome !== undefined) return outcome;
  }
  return {};
}
