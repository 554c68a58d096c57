import type { HostSpec, Ledger, PoweredHost, Profile, Random, StateFile, Timeline } from '../ports';
import { Accounts } from './accounts/accounts';
import { Backups } from './backups/backups';
import { Billing } from './billing';
import type { Catalogue } from './catalogue/entries';
import { DiskImages, type Disks } from './images/diskImages';
import { Domains } from './domains/domains';
import { Droplets } from './droplets/droplets';
import { Firewalls } from './firewalls/firewalls';
import { ImageActions } from './images/imageActions';
import { Images } from './images/images';
import { Keys } from './keys/keys';
import { Lifecycle } from './droplets/lifecycle';
import type { PowerListener } from './droplets/machine';
import { Projects } from './projects/projects';
import { ReservedIps } from './reservedIps/reservedIps';
import { CloudStore } from './store';
import { Tags } from './tags/tags';
import { Vpcs } from './vpcs/vpcs';

export interface CloudParts {
  readonly state: StateFile;
  readonly timeline: Timeline;
  readonly random: Random;
  readonly ledger: Ledger;
  readonly profile: Profile;
  readonly catalogue: Catalogue;
  readonly createHost: (spec: HostSpec) => PoweredHost;
  readonly listener: PowerListener;
  readonly disks: Disks;
}

/** DigitalOcean's side of the practice cloud: everything an account has, and what becomes of it over time. */
export interface Cloud {
  readonly store: CloudStore;
  readonly catalogue: Catalogue;
  readonly timeline: Timeline;
  readonly accounts: Accounts;
  readonly billing: Billing;
  readonly images: Images;
  readonly diskImages: DiskImages;
  readonly backups: Backups;
  readonly imageActions: ImageActions;
  readonly keys: Keys;
  readonly tags: Tags;
  readonly vpcs: Vpcs;
  readonly projects: Projects;
  readonly firewalls: Firewalls;
  readonly domains: Domains;
  readonly reservedIps: ReservedIps;
  readonly droplets: Droplets;
  readonly lifecycle: Lifecycle;
}

export function createCloud(parts: CloudParts): Cloud {
  const { timeline, catalogue, random } = parts;
  const store = new CloudStore(parts.state);
  const accounts = new Accounts(store, random);
  const billing = new Billing(store);
  const images = new Images(store, catalogue, timeline, billing, (id) => parts.disks.remove(id));
  const diskImages = new DiskImages({ store, timeline, billing, images });
  const imageActions = new ImageActions({ store, timeline, catalogue, billing, images });
  const keys = new Keys(store, timeline);
  const tags = new Tags(store);
  const vpcs = new Vpcs(store, random, catalogue.name === '2016' ? 16 : 20);
  const projects = new Projects(store, random);
  const domains = new Domains(store);
  const firewalls = new Firewalls({ store, timeline, random, tags });
  const reservedIps = new ReservedIps({ ...parts, store, billing });
  const lifecycle = new Lifecycle({ ...parts, store, vpcs, billing, firewalls, reservedIps, diskImages });
  const backups = new Backups({ store, timeline, billing, images, diskImages, lifecycle });
  const shared = {
    store,
    catalogue,
    timeline,
    accounts,
    billing,
    images,
    diskImages,
    backups,
    imageActions,
    keys,
    tags,
    vpcs,
    projects,
    domains,
    reservedIps,
    firewalls,
    lifecycle,
  };
  return { ...shared, droplets: new Droplets({ ...shared, disks: parts.disks }) };
}
