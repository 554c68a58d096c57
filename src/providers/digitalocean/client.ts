import { serviceOrigin } from '../../adapters/net/serviceUrl';
import type { VendorClient } from '../../core/ports/cloud';
import { createCloudApi } from './cloudApi';

export const digitalOceanClient: VendorClient = {
  origin: ({ apiUrl }) => serviceOrigin(apiUrl, "The address of DigitalOcean's API"),
  createCloud: createCloudApi,
};
