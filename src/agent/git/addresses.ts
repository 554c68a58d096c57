/** Where an app is reached, for the user's terminal. */
import { publicPathsTo } from '../../core/model/appPaths';
import { findSiteHost, internalAddress } from '../../core/model/names';
import { settingsOf, type State } from '../cluster/records';
import { addressOf } from '../https/schedule';
import { defaultHost } from '../router/routes';

const isPrivate = ({ apps }: State, app: string): boolean =>
  apps.some(({ name, settings }) => name === app && settings?.isPrivate === true);

function ownAddresses(state: State, app: string): string[] {
  if (isPrivate(state, app)) return [];
  const port = state.git?.appPort === undefined ? '' : `:${state.git.appPort}`;
  const hosts = [state.domains.flatMap((own) => (own.app === app ? own.domain : [])), defaultHost(state, app) ?? []];
  return hosts.flat().map((host) => addressOf(state, host).replace(/^http:.*/, `$&${port}`));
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
  if (!isPrivate(state, app)) return ownAddresses(state, app);
  const internal = `Other apps reach it at ${internalAddress(app)}`;
  const paths = publicPathsTo(app, state.apps).flatMap(({ app: owner, prefix }) => [
    `The app is public at the path ${prefix} of ${owner}.`,
    ...ownAddresses(state, owner).map((address) => address + prefix),
  ]);
  return paths.length === 0 ? [`The app is private. ${internal}`] : [...paths, internal];
}

/** What `${{KEY.url}}` stands for. */
export function mainAddressOf(state: State, { name }: { readonly name: string }): string {
  const { primaryDomain, prefersHttps } = settingsOf(state.apps.find((each) => each.name === name) ?? {});
  const domains = state.domains.flatMap((own) => (own.app === name ? own.domain : []));
  const host = primaryDomain ?? findSiteHost(name, domains) ?? defaultHost(state, name) ?? name;
  const localPort = state.git?.appPort;
  return localPort === undefined
    ? addressOf(state, host)
    : `${prefersHttps === true ? 'https' : 'http'}://${host}:${localPort}`;
}
