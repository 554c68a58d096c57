export interface NeededImage {
  /** `deis/router:v1.13.4`. */
  readonly name: string;
  /** The component that runs it. A key in etcd can name another image for a component. */
  readonly component?: string;
}

const COMPONENTS = [
  'builder',
  'controller',
  'database',
  'logger',
  'logspout',
  'publisher',
  'registry',
  'router',
  'store-daemon',
  'store-gateway',
  'store-metadata',
  'store-monitor',
];
/** The units keep their data in containers of this image. */
const DATA_IMAGE = 'alpine:3.2';
/** The builder pulls it at each start and exits when it is missing. */
export const BUILDER_BASE_IMAGE = 'heroku/cedar:14';

/** The images that the platform pulls, `release` being `1.13.4`. */
export const platformImages = (release: string): NeededImage[] => [
  ...COMPONENTS.map((component) => ({ name: `deis/${component}:v${release}`, component })),
  { name: DATA_IMAGE },
  { name: BUILDER_BASE_IMAGE },
];
