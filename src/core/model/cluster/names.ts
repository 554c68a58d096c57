import { randomInt } from 'node:crypto';
import { clusterTag, type ClusterSpec } from './cluster';

const TAG_PREFIX = clusterTag('');

/** The cluster id in a tag; undefined for other tags. */
export const clusterIdOfTag = (tag: string): string | undefined =>
  tag.startsWith(TAG_PREFIX) ? tag.slice(TAG_PREFIX.length) : undefined;

/** How messages name a cluster. Clusters of earlier versions have only an id. */
export const clusterName = ({ id, name }: { readonly id: string; readonly name?: string | undefined }): string =>
  name ?? id;

/** The name of a machine, and of the node that runs on it. */
export const nodeName = (prefix: string, number: number): string => `${prefix}-${number}`;

/** The names of the nodes of a new cluster. Later the journal's list of nodes is authoritative. */
export const nodeNames = ({ prefix, instances }: Pick<ClusterSpec, 'prefix' | 'instances'>): string[] =>
  Array.from({ length: instances }, (_, i) => nodeName(prefix, i + 1));

/** SSH keys and firewalls are found by name: SSH keys can't have tags. */
export const sshKeyName = (clusterId: string): string => `deis-cluster-${clusterId}`;
export const firewallName = (clusterId: string): string => `deis-cluster-${clusterId}`;

/** `deis` for `deis-3`. Undefined for names that no node has. */
const prefixOf = (name: string): string | undefined => /^(.+)-\d+$/.exec(name.toLowerCase())?.[1];
/** DigitalOcean allows letters, digits, `:`, `-` and `_` in tags. */
const toTagText = (prefix: string): string => prefix.toLowerCase().replaceAll(/[^a-z0-9-]+/g, '-');

const LETTERS = 'abcdefghjkmnpqrstuvwxyz';
const CHARACTERS = `${LETTERS}23456789`;
const randomCharacter = (from: string): string => from.charAt(randomInt(from.length));

/** The prefix and five random characters. The first one is a letter, because `deis-3xk2p` looks like the node `deis-3`. */
export function newClusterId(prefix: string): string {
  const suffix = randomCharacter(LETTERS) + Array.from({ length: 4 }, () => randomCharacter(CHARACTERS)).join('');
  return `${toTagText(prefix)}-${suffix}`;
}

/** Whether a node of the cluster can have this name: `deis-3` fits the cluster `deis-abcde`. */
export function isNodeName(clusterId: string, name: string): boolean {
  const prefix = prefixOf(name);
  return prefix !== undefined && toTagText(prefix) === clusterId.replace(/-[^-]+$/, '');
}

/**
 * A domain that needs no DNS setup: sslip.io resolves every name below it to the node. It has dashes because Deis
 * refuses a label of digits only. It is not fault-tolerant, since all traffic goes to one node.
 */
export const wildcardDomain = (publicAddress: string): string => `${publicAddress.replaceAll('.', '-')}.sslip.io`;

/** The domain of a cluster on this computer. Browsers resolve every name below it to 127.0.0.1. */
export const LOCAL_DOMAIN = 'localhost';

/** The routers of every cluster know an app by this name too, for a browser that comes through a tunnel. */
export const localHost = (app: string): string => `${app}.${LOCAL_DOMAIN}`;

/**
 * Browsers take each name directly below localhost for a site of its own, and block cookies between sites. So on this computer, the
 * API `shop-api` of the front end `shop` is also at `api.shop.localhost`.
 */
export const siteHost = (app: string, pages: string): string =>
  `${app.startsWith(`${pages}-`) ? app.slice(pages.length + 1) : app}.${pages}.${LOCAL_DOMAIN}`;

/** Finds such a name among the app's own domains. */
export const findSiteHost = (app: string, domains: readonly string[] = []): string | undefined =>
  domains.find((domain) => {
    const [, pages = ''] = domain.split('.');
    return pages !== app && domain === siteHost(app, pages);
  });

/** A cluster on this computer serves HTTPS on the port of HTTP. `domain` is the cluster's. */
export const hasLocalHttps = (domain: string | undefined): boolean => domain === LOCAL_DOMAIN;

/** The first of `deis`, `deis2`, `deis3` … that is not the prefix of an existing machine. */
export function freePrefix(wanted: string, machineNames: readonly string[]): string {
  const taken = new Set(machineNames.map(prefixOf));
  const [, stem = '', digits = ''] = /^(.*?)(\d{0,4})$/.exec(wanted) ?? [];
  for (let n = Number(digits) || 1, prefix = wanted; ; prefix = `${stem}${++n}`) {
    if (!taken.has(prefix)) return prefix;
  }
}

/** The name under which the other apps of a cluster reach an app. */
export const internalHost = (app: string): string => `${app}.internal`;
export const internalHosts = (app: string, { internalName }: { readonly internalName: string | null }): string[] =>
  internalName === null ? [internalHost(app)] : [internalHost(app), internalName];
export const internalAddress = (app: string): string => `http://${internalHost(app)}`;
