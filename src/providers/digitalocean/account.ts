import { ClusterError } from '../../core/model/errors';
import type { CloudApi } from '../../core/ports/cloud';
import { callUnlessMissing, type Access } from './call';
import { AccountReply } from './replies';

export function account(access: Access): Pick<CloudApi, 'getAccount'> {
  return {
    async getAccount(signal) {
      const reply = await callUnlessMissing(access, {
        what: 'reading the account',
        request: (library) => library.account.getUserInformation(),
        signal,
      });
      if (reply === undefined) {
        // The API returns 404 instead of 401 for some invalid tokens.
        const message = 'DigitalOcean has no account for this token.';
        throw new ClusterError(message, { code: 'tokenRejected', remedy: 'setToken' });
      }
      return reply.parse(AccountReply);
    },
  };
}
