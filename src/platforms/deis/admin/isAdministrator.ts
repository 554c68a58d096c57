import type { Controller } from '../clients/controllerApi';
import { ClusterError } from '../../../core/model/errors';

/** `controller` is logged in as this user. Only administrators may list the users. */
export async function isAdministrator(controller: Controller, username: string): Promise<boolean> {
  try {
    return (await controller.listUsers()).some((user) => user.username === username && user.isAdmin);
  } catch (error) {
    if (ClusterError.is(error, 'controllerRefused')) return false;
    throw error;
  }
}
