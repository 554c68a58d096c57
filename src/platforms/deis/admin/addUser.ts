import { localUrlOf } from '../../../core/dns/checkDns';
import { generatePassword, parseEmail, parseNewPassword, parseUsername } from '../../../core/model/cluster/credentials';
import { ClusterError, invalidInput } from '../../../core/model/errors';
import { HEALTH_CHECK_PATH } from '../../../core/model/cluster/router';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import type { Invitation, UserRequest } from '../../../core/ports/admin';
import { readAdminAccount } from '../apps/adminAccount';
import { withController } from '../apps/withController';
import { clientsOf } from '../clients/clients';
import type { Controller } from '../clients/controllerApi';
import { readPlatformConfig } from '../clients/storedConfig';
import { readRegistrationMode } from './registration';

/** Registers a user as the administrator. */
export async function addUser(run: Run, request: UserRequest): Promise<Invitation> {
  const user = {
    username: read(parseUsername(request.username)),
    email: read(parseEmail(request.email)),
    password: request.password === undefined ? generatePassword() : read(parseNewPassword(request.password)),
  };
  await withController(run, async (controller, node) => {
    const token = (await readAdminAccount(run))?.token;
    try {
      await clientsOf(run).controllers.register(node, user, {
        signal: run.signal,
        ...(token === undefined ? {} : { token }),
      });
    } catch (error) {
      if (!(await isRegistered(run, node, user))) throw await explainRefusal(run, { controller, error, ...user });
    }
  });
  // The user exists now, so a failure to read the domain must not fail the command.
  const { domain = run.journal.data.domain } = await readPlatformConfig(run).catch(() => run.journal.data);
  const local = await findLocalUrl(run);
  const address = local ?? (domain === undefined ? undefined : `http://deis.${domain}`);
  return {
    username: user.username,
    password: user.password,
    ...(address === undefined ? {} : { address, command: `deis login ${address} --username=${user.username}` }),
  };
}

/** The names of a simulated cluster lead nowhere, or to a stranger's computer. Undefined for a real cluster. */
async function findLocalUrl(run: Run): Promise<string | undefined> {
  const { dialer, names } = run.provider;
  if (dialer.locate === undefined) return undefined;
  for (const { publicAddress } of run.journal.data.nodes) {
    if (publicAddress === undefined) continue;
    // Not every node is on and has a router.
    const status = await names
      .ask({ address: publicAddress, host: 'localhost', path: HEALTH_CHECK_PATH }, run.signal)
      .catch(() => undefined);
    if (status === 200) return await localUrlOf(run, publicAddress, 'deis');
  }
  return undefined;
}

function read(parsed: { readonly value: string } | { readonly problem: string }): string {
  if ('problem' in parsed) throw invalidInput(parsed.problem);
  return parsed.value;
}

/** The registration may have taken effect although its reply was lost. */
async function isRegistered(
  { platform, signal }: Run,
  node: NodeConnection,
  { username, password }: { readonly username: string; readonly password: string },
): Promise<boolean> {
  const { controllers } = clientsOf({ platform });
  try {
    await controllers.login(node, username, password, signal);
    return true;
  } catch {
    signal.throwIfAborted();
    return false;
  }
}

async function explainRefusal(
  run: Run,
  {
    controller,
    username,
    error,
  }: { readonly controller: Controller; readonly username: string; readonly error: unknown },
): Promise<unknown> {
  if (!ClusterError.is(error, 'controllerRefused')) return error;
  const facts = { code: 'invalidInput', cause: error } as const;
  if ((await controller.listUsers()).some((user) => user.username === username)) {
    return new ClusterError(
      `The user "${username}" exists already. Choose another name. To give this user a new password, run deis auth:passwd --username=${username} as administrator.`,
      facts,
    );
  }
  return (await readRegistrationMode(run)) === 'disabled'
    ? new ClusterError(
        'Registration is closed for everyone, including administrators. Run Change Registration, then add the user.',
        facts,
      )
    : error;
}
