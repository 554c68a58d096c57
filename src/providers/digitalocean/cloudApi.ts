import { serviceOrigin } from '../../adapters/net/serviceUrl';
import { ClusterError } from '../../core/model/errors';
import type { CloudApi, VendorClient } from '../../core/ports/cloud';
import { callUnlessMissing, type Access } from './call';
import { catalogue } from './catalogue';
import { domains } from './domains';
import { droplets } from './droplets';
import { firewalls } from './firewalls';
import { AccountReply } from './replies';
import { reservedIps } from './reservedIps';
import { sshKeys } from './sshKeys';
import { tags } from './tags';

function account(access: Access): Pick<CloudApi, 'getAccount'> {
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

/** DigitalOcean's API v2 for one account. Address and token are read for each request. */
export function createCloudApi(access: Access): CloudApi {
  return {
    ...account(access),
    ...catalogue(access),
    ...sshKeys(access),
    ...tags(access),
    ...firewalls(access),
    ...droplets(access),
    ...domains(access),
    ...reservedIps(access),
  };
}

export const digitalOceanClient: VendorClient = {
  origin: ({ apiUrl }) => serviceOrigin(apiUrl, "The address of DigitalOcean's API"),
  createCloud: createCloudApi,
};
