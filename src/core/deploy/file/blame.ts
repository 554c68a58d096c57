import type { DeployFailure } from '../../model/deploys/deployFailure';
import { lineOf, type AppFile, type DeclaredApp } from './appFile';

/** The keys that may have caused a failure, the likeliest first. */
function suspectsOf({ step, hasNoPort, fix }: DeployFailure): (keyof DeclaredApp)[] {
  if (fix?.kind === 'setValues') return ['env'];
  if (step === 'releaseCommand') return ['release', 'init'];
  if (step !== 'start' || fix !== undefined) return [];
  return hasNoPort ? ['port', 'processes'] : ['health', 'processes', 'port'];
}

/** Undefined unless the app has a key that may have caused the failure. */
export function blamedLine(file: AppFile, app: DeclaredApp, error: DeployFailure): number | undefined {
  const key = suspectsOf(error).find((each) => app[each] !== undefined);
  return key && lineOf(file, ['apps', app.key, key]);
}
