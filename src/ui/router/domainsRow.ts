import * as vscode from 'vscode';
import { describePublicPaths } from '../../core/model/apps/appPaths';
import type { App, AppDetails } from '../../core/model/cluster/apps';
import type { Certificate } from '../../core/model/apps/https';
import { redirectTargetOf, withPrimaryFirst } from '../../core/model/apps/primaryDomain';
import { internalAddress } from '../../core/model/cluster/names';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { isPublic } from '../../core/model/machines/providers';
import { describeCertificate } from '../https/describeCertificate';
import { menuSuffix } from '../needs';
import { appTarget } from '../target';
import { READING } from '../words';
import { PROBLEM_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';

/** The app's own domains. Its address is listed too where it can have a certificate. */
export function domainsRow(
  cluster: ClusterSnapshot,
  { id: app, publicPaths }: Pick<App, 'id' | 'publicPaths'>,
  details: AppDetails | undefined,
): Row {
  const { domains: own = [], certificates = [], settings } = details ?? {};
  const possible = certificates.filter((certificate) => httpsSuffix(cluster, certificate) !== '');
  const others = possible.map(({ domain }) => domain).filter((one) => !own.includes(one));
  const domains = withPrimaryFirst([...others, ...own], settings);
  const isPrivate = settings?.isPrivate === true;
  const troubled = certificates.filter(hasProblem).length;
  const off = describeOff(app, publicPaths);
  const number = isPrivate ? off.short : domains.length === 0 ? 'none of its own' : String(domains.length);
  const address = cluster.domain === undefined ? "the app's address" : `${app}.${cluster.domain}`;
  const rowOf = (domain: string): Row =>
    domainRow(
      cluster,
      { app, domain, isOwn: own.includes(domain), settings },
      certificates.find((one) => one.domain === domain),
    );
  return new Row({
    id: `${cluster.id}/app/${app}/domains`,
    label: 'Domains',
    description: details === undefined ? READING : troubled === 0 ? number : `${number} · ${troubled} with a problem`,
    icon: new vscode.ThemeIcon('globe'),
    context: `appDomains${httpsSuffix(cluster, possible.find(hasFailed) ?? possible[0])}${menuSuffix(cluster)}`,
    target: appTarget(cluster, { name: app }),
    tooltip: isPrivate
      ? off.long
      : domains.length > own.length
        ? `The names of ${app}, and their certificates.`
        : `Domains in addition to ${address}.`,
    ...(domains.length === 0 ? {} : { children: () => domains.map(rowOf) }),
  });
}

/** For an app that has no address of its own. */
function describeOff(app: string, publicPaths: App['publicPaths']): { short: string; long: string } {
  if (publicPaths === undefined)
    return {
      short: 'off while private',
      long: `${app} is private, so only the other apps reach it, at ${internalAddress(app)}. Its domains answer again when it is public.`,
    };
  return {
    short: `those of ${[...new Set(publicPaths.map((path) => path.app))].join(', ')}`,
    long: `Every visitor reaches ${app} through ${describePublicPaths(publicPaths)}. To give it an address and domains of its own, change its Visibility in App Settings.`,
  };
}

const hasFailed = ({ state }: Certificate): boolean => state === 'failed' || state === 'givenUp';
const hasProblem = ({ problem }: Certificate): boolean => problem !== undefined;

/** Chooses the commands for HTTPS in a row's menu. Empty: the name can't have a certificate. */
function httpsSuffix(cluster: ClusterSnapshot, certificate: Certificate | undefined): string {
  if (certificate === undefined || certificate.state === 'impossible') return '';
  if (certificate.state === 'off') return isPublic(cluster) ? '.httpsOff' : '';
  return hasFailed(certificate) ? '.httpsFailed' : '.httpsOn';
}

interface Place {
  readonly app: string;
  readonly domain: string;
  readonly isOwn: boolean;
  readonly settings: AppDetails['settings'];
}

function domainRow(
  cluster: ClusterSnapshot,
  { app, domain, isOwn, settings }: Place,
  certificate: Certificate | undefined,
): Row {
  const words = certificate && describeCertificate(cluster, certificate);
  const target = redirectTargetOf(domain, settings);
  const role = target === undefined ? (domain === settings?.primaryDomain ? 'primary' : []) : 'redirects';
  const icon = new vscode.ThemeIcon(certificate?.expiresAt === undefined ? 'link' : 'lock');
  return new Row({
    id: `${cluster.id}/app/${app}/domain/${domain}`,
    label: domain,
    description: [role, words?.short ?? []].flat().join(' · ') || undefined,
    icon: certificate !== undefined && hasProblem(certificate) ? PROBLEM_ICON : icon,
    context: `${isOwn ? 'appDomain' : 'appAddress'}${httpsSuffix(cluster, certificate)}`,
    target: appTarget(cluster, { name: app, ...(isOwn && { domain }) }),
    tooltip: tooltip(
      domain,
      [],
      `The routers ${target === undefined ? `send its requests to ${app}` : `redirect it to ${target}`}.`,
      words?.long,
    ),
  });
}
