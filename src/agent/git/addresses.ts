/** Where an app is reached, for the user's terminal. */
import { publicPathsTo } from '../../core/model/apps/appPaths';
import { withPrimaryFirst } from '../../core/model/apps/primaryDomain';
import { findSiteHost, internalAddress } from '../../core/model/cluster/names';
import { settingsOf } from '../cluster/appRecord';
import { exactDomainsOf } from '../cluster/domainRecord';
import type { State } from '../cluster/state';
import { addressOf } from '../https/schedule';
import { defaultHost } from '../router/routes';

const settingsIn = ({ apps }: State, app: string) => settingsOf(apps.find(({ name }) => name === app) ?? {});

/** A cluster on this computer has a port, at which it serves HTTPS too. */
function addressAt(state: State, app: string, host: string): string {
  const localPort = state.git?.appPort;
  return localPort === undefined
    ? addressOf(state, host)
    : `${settingsIn(state, app).prefersHttps === true ? 'https' : 'http'}://${host}:${localPort}`;
}

export function ownAddresses(state: State, app: string): string[] {
  if (settingsIn(state, app).isPrivate) return [];
  const hosts = [exactDomainsOf(state, app), defaultHost(state, app) ?? []].flat();
  return withPrimaryFirst(hosts, settingsIn(state, app)).map((host) => addressAt(state, app, host));
}

/** Where visitors reach the app. One without a web process has no address. */
export function addressesOf(state: State, app: string): string[] {
  if (state.apps.find(({ name }) => name === app)?.scale['web'] === undefined) return [];
  const ofPaths = publicPathsTo(app, state.apps).flatMap(({ app: owner, prefix }) =>
    ownAddresses(state, owner).map((address) => address + prefix),
  );
  return [...ownAddresses(state, app), ...ofPaths];
}

export function describeAddresses(state: State, app: string): string[] {
  if (!settingsIn(state, app).isPrivate) return ownAddresses(state, app);
  const internal = `Other apps reach it at ${internalAddress(app)}`;
  const paths = publicPathsTo(app, state.apps).flatMap(({ app: owner, prefix }) => [
    `The app is public at the path ${prefix} of ${owner}.`,
    ...ownAddresses(state, owner).map((address) => address + prefix),
  ]);
  return paths.length === 0 ? [`The app is private. ${internal}`] : [...paths, internal];
}

/** What `${{KEY.url}}` stands for. */
export function mainAddressOf(state: State, { name }: { readonly name: string }): string {
  const domains = exactDomainsOf(state, name);
  const host = settingsIn(state, name).primaryDomain ?? findSiteHost(name, domains) ?? defaultHost(state, name) ?? name;
  return addressAt(state, name, host);
}
