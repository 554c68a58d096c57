/** The text of what the owner is asked, and of the warning that a program gets instead. */
import { capitalize, joinNames } from '../../../../model/format';
import type { OwnerQuestion } from '../plan';
import type { Ask, Proposal } from '../rules/findings';
import { DOUBTS, PATH_DOUBTS } from './doubts';
import { say, showCommand, type Wording } from './wording';

type Worded = Pick<OwnerQuestion, 'title' | 'no' | 'warning'> & {
  readonly yes: Pick<OwnerQuestion['yes'], 'label' | 'detail'> & Partial<OwnerQuestion['yes']>;
};

function askAboutApi({ api, apiId, prefixes, doubt }: Ask & { kind: 'publicApi' }): Worded {
  const paths = joinNames(prefixes, Infinity);
  const isByPath = prefixes.length > 0;
  const remedy = isByPath
    ? `open the App Settings of the front end, and send ${paths} to it under Paths`
    : 'make it public in App Settings';
  return {
    title: `May everyone on the internet call ${api}?`,
    no: {
      label: 'Keep It Private',
      detail: `${capitalize(PATH_DOUBTS[doubt])}. Only your other apps can call a private API`,
    },
    yes: {
      label: 'Make It Public',
      detail: `${isByPath ? `Browsers reach it at ${paths}` : 'It gets an address of its own'}. The API has to check logins itself, because no password or rule of the front end or of a proxy protects it there`,
      ...(!isByPath && { id: apiId, edit: { isPrivate: false } }),
    },
    warning: `${api} stays private, because ${PATH_DOUBTS[doubt]}. If browsers have to call it and it checks logins itself, ${remedy}.`,
  };
}

function askAboutRun({ what, isCommand, isRelease, doubt }: Ask & { kind: 'run' }): Worded {
  const name = isCommand ? `"${showCommand(what)}"` : what;
  const why = say(DOUBTS, doubt);
  const remedy = isCommand ? 'Run Command in App' : 'Open psql';
  return {
    title: `Run ${name} ${isRelease ? 'before each release' : 'to create the tables'}?`,
    no: { label: "Don't Run It", detail: 'The database in the cluster stays empty' },
    yes: { label: 'Run It', detail: `Check it first, because ${why}` },
    warning: `The deploy does not run ${name}, because ${why}. If the app needs it, check it, and then use ${remedy}.`,
  };
}

const ASKS: Wording<Ask, Worded> = {
  publicApi: askAboutApi,
  run: askAboutRun,
  formerApi: ({ name, host }) => ({
    title: `${name} points to ${host}. Which API should the pages call?`,
    no: { label: 'The API in the Cluster', detail: `${name} is set to the address of the API that this plan deploys` },
    yes: { label: host, detail: 'The data that visitors enter is sent to that host' },
    warning: `${name} is set to the address of the API in the cluster, although your files set it to ${host}. To call that host, use Set App Configuration and deploy again.`,
  }),
  sqliteUrl: ({ name }) => ({
    title: `${name} points to an SQLite file. Where should the app keep its data?`,
    no: { label: 'In PostgreSQL', detail: `${name} is set to the address of the database that this plan adds` },
    yes: { label: 'In the SQLite File', detail: 'Each process has its own file, and loses it at every deploy' },
    warning: `${name} is set to the address of the app's PostgreSQL database. Your files set it to an SQLite file, which would be lost at every deploy. To change that, use Set App Configuration.`,
  }),
};

export function describeAsk(asks: NonNullable<Proposal['asks']>, id: string): OwnerQuestion {
  const worded = say<Ask, Worded>(ASKS, asks);
  return { ...worded, yes: { id, edit: { isChosen: true }, ...worded.yes }, isAnswered: asks.isAnswered };
}
