import type { CloudApi } from '../../core/ports/cloud';
import { account } from './account';
import type { Access } from './call';
import { catalogue } from './catalogue';
import { domains } from './domains';
import { droplets } from './droplets';
import { firewalls } from './firewalls';
import { reservedIps } from './reservedIps';
import { sshKeys } from './sshKeys';
import { tags } from './tags';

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
