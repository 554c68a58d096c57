/** Where an app is reached, for the user's terminal. */
import { internalAddress } from '../../core/model/names';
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

/** The paths of public apps that lead to this one. */
const pathsTo = (state: State, app: string) =>
  state.apps
    .filter(({ name }) => !isPrivate(state, name))
    .flatMap((owner) =>
      settingsOf(owner).paths.flatMap((path) => (path.app === app ? { owner: owner.name, prefix: path.prefix } : [])),
    );

export function describeAddresses(state: State, app: string): string[] {
  if (!isPrivate(state, app)) return ownAddresses(state, app);
  const internal = `Other apps reach it at ${internalAddress(app)}`;
  const paths = pathsTo(state, app).flatMap(({ owner, prefix }) => [
    `The app is public at the path ${prefix} of ${owner}.`,
    ...ownAddresses(state, owner).map((address) => address + prefix),
  ]);
  return paths.length === 0 ? [`The app is private. ${internal}`] : [...paths, internal];
}
