import type { CloudApi } from '../../../src/core/ports/cloud';
import type { EngineOptions } from '../../../src/core/ports/engine';
import type { Provider as AnyProvider } from '../../../src/core/ports/provider';
import * as all from '../../../src/providers/providers';

/** DigitalOcean and the practice clouds, which have every part of a cloud. */
export type Provider = Omit<AnyProvider, 'cloud'> & { readonly cloud: CloudApi };
export type Providers = Omit<all.Providers, 'open'> & {
  open(name: Parameters<all.Providers['open']>[0]): Promise<Provider>;
};

export const createProviders = (options: EngineOptions): Providers => all.createProviders(options) as Providers;
