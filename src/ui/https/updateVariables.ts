import { joinNames } from '../../core/model/format';
import { changeVariables } from '../calls/changeVariables';
import { appCommand } from '../calls/frames';
import { confirm, tell } from '../dialogs';
import { withProgress } from '../progress';

/** Puts https:// into the app's variables that name an address of the cluster which has a certificate. */
export const updateVariables = appCommand({ verb: 'update the variables of' }, async (found, call) => {
  const { core, cluster, app } = found;
  const read = () =>
    withProgress(`Reading the variables of ${app}`, ({ signal }) =>
      core.apps.https.findHttpVariables(cluster.id, app, signal),
    );
  const names = Object.keys(await read());
  if (names.length === 0) {
    tell(call, `No variable of ${app} has an outdated address.`);
    return undefined;
  }
  const detail = `The addresses in ${joinNames(names, Infinity)} get https://. This creates a release, and replaces all processes. If a build reads one of these variables, deploy again afterwards.`;
  if (call.by === 'user' && !(await confirm(`Update the variables of ${app}?`, detail, 'Update Variables')))
    return undefined;
  // They are read again, because the dialog may have been open for long.
  return await changeVariables(call, found, await read(), { isAddressUpdate: true });
});
