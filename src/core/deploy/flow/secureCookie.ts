/** The checks see no cookie that only a login sets. So a first deploy over HTTP says if the code asks for a secure one. */
import { chosenLines } from '../plan/plan';
import type { Deployed } from '../release/appDeploy';
import type { Deployment } from './deployment';

function isUntold({ address, firstPage, findings = [] }: Deployed): boolean {
  const isWarned = findings.some(({ kind }) => kind === 'needsHttps');
  return address.startsWith('http://') && firstPage === undefined && !isWarned;
}

/** It is no warning, because the code may choose by a condition, and some browsers accept such a cookie from localhost. */
export function noteSecureCookie({ setUp, request }: Deployment, results: Deployed[]): Deployed[] {
  if (setUp === undefined) return results;
  const [place] = chosenLines(setUp.plan, 'app').flatMap(({ secureCookie }) => secureCookie ?? []);
  if (place === undefined) return results;
  const httpsNote = `${place} asks for a secure cookie, so logins may work only over HTTPS. Run Enable HTTPS.`;
  return results.map((each) => (each.app === request.app && isUntold(each) ? { ...each, httpsNote } : each));
}
