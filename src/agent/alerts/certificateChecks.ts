import { dayOf } from '../../core/model/apps/https';
import { isWildcard, parentOf } from '../../core/model/apps/wildcards';
import type { State } from '../cluster/state';
import { describeExpiry, installedFor } from '../router/installed';
import { activeAccount, describeCertificate, recordOf } from '../https/schedule';
import { allNames, planRoutes } from '../router/routes';
import type { Check, Problem } from './alarms';
import { plainName } from './messages';

/** An alert can't show a star. */
const subjectOf = (domain: string): string => (isWildcard(domain) ? `the subdomains of ${parentOf(domain)}` : domain);

/** A domain that has never had a certificate is not reported. */
function checkOrdered(state: State, domain: string): Check[] {
  const { issued } = recordOf(state, domain);
  if (issued === undefined || activeAccount(state) === undefined) return [];
  const expiry = `${issued.expiresAt > Date.now() ? 'expires' : 'expired'} on ${dayOf(issued.expiresAt)}`;
  const problem: Problem = {
    cause: `The certificate of ${plainName(domain)} could not be renewed. It ${expiry}.`,
    advice: "Run Show Certificates on the app's Domains row to see the cause.",
  };
  const isIssued = describeCertificate(state, domain, Date.now()).state === 'issued';
  return [{ kind: 'certificate', subject: domain, problem: isIssued ? undefined : problem }];
}

/** A certificate of the owner gets one alert for all its domains. */
export function checkCertificates(state: State): Check[] {
  const reported = new Set<unknown>();
  const domains = planRoutes(state, []).routes.flatMap(allNames);
  return domains.flatMap((domain): Check[] => {
    const own = installedFor(state, domain);
    if (own === undefined || describeCertificate(state, domain, Date.now()).isOwn !== true)
      return checkOrdered(state, domain);
    const expiry = reported.has(own) ? undefined : describeExpiry(own, Date.now());
    reported.add(own);
    const subject = subjectOf(domain);
    const problem = {
      cause: `Your own certificate for ${plainName(subject)} ${expiry ?? ''}, and the cluster can't renew it.`,
      advice: `Add a new one in the App Settings of ${plainName(own.app)}, or with deis certs:add.`,
    };
    return [{ kind: 'certificate', subject, problem: expiry === undefined ? undefined : problem }];
  });
}
