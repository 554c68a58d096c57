/** Releases an app with changed variables, and tells the user. */

import { localhostWarning } from '../../core/apps/localhostWarning';
import type { ConfigOptions } from '../../core/model/deploys/releaseCommands';
import { showInfo, showWarning } from '../dialogs';
import type { Call } from '../target';
import { count, list } from '../words';
import type { FoundApp } from './findApp';
import { withConsent } from './consent';
import { offeringToSkip } from './skipReleaseCommand';

export type VariableChanges = Readonly<Record<string, string | null>>;

const MAX_NAMED = 5;

export async function changeVariables(
  call: Call,
  found: FoundApp,
  values: VariableChanges,
  kind?: Pick<ConfigOptions, 'isAddressUpdate'>,
): Promise<{ warning: string } | undefined> {
  // The names only: the values may be secrets.
  const keys = Object.keys(values);
  const names = keys.length > MAX_NAMED ? count(keys.length, 'variable') : list(keys);
  let problem: string | undefined;
  const erased = await offeringToSkip(call, found.app, (options) =>
    withConsent(call, found, `Setting ${names} in ${found.app} on ${found.cluster.name}`, async (context) => {
      const given = kind === undefined ? options : { ...options, ...kind };
      problem = await found.core.apps.setConfig(found.cluster.id, found.app, values, context, given);
    }),
  );
  const warning = [erased?.warning, problem, localhostWarning(values)].filter((text) => text !== undefined).join(' ');
  if (call.by === 'apiCaller') return warning === '' ? undefined : { warning };
  const changed = `Changed ${names} in ${found.app}.`;
  // Without a button, VS Code shows only the first words of the warning.
  if (warning === '') void showInfo(changed);
  else void showWarning(`${changed} ${warning}`, 'OK');
  return undefined;
}
