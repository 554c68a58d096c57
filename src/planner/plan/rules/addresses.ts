/** Where a variable has to point in the cluster: to the app itself, to another app, or to a store. */
import { referenceTo as refer } from '../../../core/deploy/file/references';
import { isPublicName } from '../../../core/model/apps/buildVariables';
import { findHost, hostIn, isLocal } from '../../../core/deploy/env/hosts';
import { pointTo, redisNumberOf } from './references';
import { filled, type Surroundings, type ExaminedVariable } from './examinedVariable';
import { isAbout, isRemote, sampleOf, type Store } from './variableSigns';

export const itemsOf = ({ sample }: ExaminedVariable): string[] => sample.split(/[\s,"[\]]+/).filter(Boolean);

/** It means the developer's computer. */
export const isNear = (item: string): boolean =>
  isLocal(findHost('HOST', item)?.[1]) || /^(?:0\.0\.0\.0|::1)$/.test(item);

/** The items that the user has listed for other computers. */
export const keptItemsOf = (value: ExaminedVariable): string[] =>
  value.written === undefined ? [] : itemsOf(value).filter((item) => !isNear(item));

/** Keeps the form of the sample: a JSON list, or words with spaces or commas between them. */
export function listLike(
  { sample, written, isJson, isSpaced = /^[^,]+ [^,]+$/.test(sample) }: ExaminedVariable,
  items: readonly string[],
): string {
  const asJson = sample.startsWith('["') || (isJson === true && written === undefined);
  return asJson ? `["${items.join('","')}"]` : items.join(isSpaced ? ' ' : ',');
}

/** Undefined: the list allows every host already. */
function listAllowedHosts(value: ExaminedVariable, { app, internalHosts, site }: Surroundings): string | undefined {
  const kept = keptItemsOf(value);
  if (kept.includes('*')) return undefined;
  // A request that a path sends to the API keeps the host of the front end.
  const apps = site?.api === app ? [app, site.frontEnd] : [app];
  return listLike(value, [
    ...kept,
    ...apps.flatMap((each) => [refer(each, 'host'), refer(each, 'localHost')]),
    ...internalHosts,
  ]);
}

/** A default in the code may be the address of another service, and a path is no address. */
function mayBeReplaced(value: ExaminedVariable): boolean {
  if (value.written !== undefined) return itemsOf(value).some(isNear);
  return !/^\/|^\w+:\/\/(?!localhost|127)/.test(value.fallback ?? '') && !value.sample.startsWith('/');
}

/** The address of an app, for a variable that pointed to it on the user's computer, or that its framework needs. */
export function findAddress(value: ExaminedVariable, around: Surroundings): string | undefined {
  const meaning = around.meanings.get(value.name);
  if (meaning === 'hosts') return listAllowedHosts(value, around);
  const wantsOwnAddress = (meaning === 'address' || meaning === 'host') && mayBeReplaced(value);
  if (wantsOwnAddress && meaning === 'host' && !value.sample.includes('://')) return refer(around.app, 'host');
  const [, port = '', path = ''] = /^https?:\/\/[^/:]+(?::(\d+))?(\S*)$/.exec(itemsOf(value).find(isNear) ?? '') ?? [];
  const owner = around.localPorts.get(port);
  if (owner === undefined && !wantsOwnAddress) return undefined;
  const isInside = owner?.isPrivate === true && !isPublicName(value.name);
  const address = isInside ? refer(owner.app, 'internalUrl') : refer(owner?.app ?? around.app, 'url');
  return listLike(value, [address + path, ...keptItemsOf(value)]);
}

/** Points the text to the app that its service has become. Undefined: it points to something that the cluster lacks. */
export function followService(name: string, text: string, { hosts }: Surroundings): string | undefined {
  const found = findHost(name, text);
  const host = found?.[1]?.toLowerCase() ?? '';
  const destination = hosts.get(host);
  if (found === undefined || destination === undefined) return isLocal(host) ? undefined : text;
  if (typeof destination === 'string') return undefined;
  const end = found.index + found[0].length;
  const before = text.slice(0, end - host.length);
  const field = before.endsWith('http://') ? 'internalUrl' : 'internalHost';
  return before.replace(/http:\/\/$/, '') + refer(destination.app, field) + text.slice(end);
}

/** A login follows the host beside it. Without one, only the usual names do. */
function followsHost(name: string, { variables, hosts }: Surroundings): boolean {
  const family = name.replace(/(?:PORT|USER(?:NAME)?|PASS(?:WORD|WD)?|PWD|NAME|DB|DATABASE)$/i, '');
  const host = ['HOST', 'HOSTNAME', 'SERVER', 'ADDR', 'host'].map((end) => variables.get(family + end)).find(Boolean);
  if (host !== undefined) return !isRemote(host.name, host.value, hosts);
  return family === name || name.endsWith('HOSTNAME') || /^(?:DB|DATABASE|POSTGRES|PG|SQL|REDIS|VALKEY)/i.test(name);
}

/** Undefined: the variable is public, names a server outside, or is about none of the stores that the app gets. */
export function findReference(
  value: ExaminedVariable,
  around: Surroundings,
): { store: Store; text: string } | undefined {
  const { name, written, sample } = value;
  if (isPublicName(name) || isRemote(name, written, around.hosts) || !followsHost(name, around)) return undefined;
  const destination = around.hosts.get(hostIn(name, sample) ?? '');
  const store = around.stores.find((each) => isAbout(each, name, sample, destination === each));
  if (store === undefined) return undefined;
  const usual = around.variables.get('REDIS_URL');
  const usualNumber = usual === undefined ? 0 : redisNumberOf(filled(usual.value) ?? sampleOf(usual));
  return { store, text: pointTo(store, name, sample, usualNumber) };
}
