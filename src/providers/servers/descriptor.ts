import type { ProviderDescriptor } from '../../core/model/machines/descriptor';

export const servers: ProviderDescriptor = {
  title: 'My own servers',
  providerKind: 'servers',
  facts: ['public', 'ownKernel', 'hostFirewall', 'needsDns'],
  words: {
    machine: 'server',
    vendor: 'The server',
  },
};
