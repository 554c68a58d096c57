/** What an app's row says about HTTPS. */
import type { App } from '../../core/model/cluster/apps';
import { describeHeldRedirect } from '../../core/model/apps/https';
import { isWildcard } from '../../core/model/apps/wildcards';
import { joinNames } from '../../core/model/format';
import { isPublic } from '../../core/model/machines/providers';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { PROBLEM_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { appTarget } from '../target';
import { describeCertificate } from './describeCertificate';

/** The names at which visitors on the Internet reach the app without encryption. */
const withoutCertificate = (cluster: ClusterSnapshot, { certificates = [], structure }: App) =>
  isPublic(cluster) && structure['web'] !== undefined ? certificates.filter((one) => one.expiresAt === undefined) : [];

const findHolders = ({ certificates }: App) => certificates?.find(({ heldFor }) => heldFor !== undefined)?.heldFor;

export function describeHttps(cluster: ClusterSnapshot, app: App): string[] {
  const plain = withoutCertificate(cluster, app).map(({ domain }) => domain);
  const where = plain.length === app.certificates?.length ? '' : ` at ${joinNames(plain)}`;
  const own = app.certificates?.filter(({ isOwn, expiresAt }) => isOwn === true && expiresAt !== undefined) ?? [];
  return [
    ...(app.plainValues ? ['variables need https://'] : []),
    ...(findHolders(app) ? ['no redirect to HTTPS yet'] : []),
    ...(plain.length === 0 ? [] : [`no HTTPS${where}`]),
    ...(app.certificates?.map(({ domain }) => domain).filter((one) => isWildcard(one) && !plain.includes(one)) ?? []),
    ...(own.length === 0 ? [] : [`own certificate${own.some(({ problem }) => problem) ? ' expires soon' : ''}`]),
  ];
}

/** For the tooltip. Undefined if every name has a certificate and its redirect. */
export function explainHttps(cluster: ClusterSnapshot, app: App): string | undefined {
  const [first] = withoutCertificate(cluster, app);
  const holders = findHolders(app);
  if (first === undefined) return holders && describeHeldRedirect(holders);
  return `${first.domain} has no certificate, so it answers only over HTTP. ${describeCertificate(cluster, first).long}`;
}

export function updateVariablesRows(cluster: ClusterSnapshot, { id: app, plainValues }: App): Row[] {
  if (plainValues === undefined) return [];
  const target = appTarget(cluster, { name: app });
  const row = new Row({
    id: `${cluster.id}/app/${app}/updateValues`,
    label: 'Update Variables…',
    description: joinNames(plainValues),
    icon: PROBLEM_ICON,
    target,
    tooltip:
      'These variables have an address that begins with http://, although it has a certificate now. Logins and forms may fail until they begin with https://. Click to change them.',
    command: { command: 'deis.app.updateValues', title: 'Update Variables', arguments: [target] },
  });
  return [row];
}
