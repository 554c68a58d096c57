/** What a plan offers and a first release gets, so that any two nodes may die. */
export const FIRST_WEB_PROCESSES = 3;

export const MAX_PROCESSES = 100;

/** Of the names that a plan makes. With a process type, a name must fit the 63 characters of a DNS label. */
export const APP_NAME_LENGTH = 40;

/** How long a process may take to stop. */
export const STOP_SECONDS = { usual: 30, max: 600 } as const;

/** For an image without EXPOSE and PORT. */
export const DEFAULT_PORT = 80;

/** The agents, deis.jsonc and the packing of a folder all check these. */
export const APP_LIMITS = {
  typeName: 20,
  configKey: 200,
  configValue: 32_768,
  /** Names and values of one app together. */
  configBytes: 200_000,
  command: 8_192,
  imageName: 512,
  /** A Dockerfile, a Procfile or an app.json. */
  textFileBytes: 256_000,
} as const;

/** The defaults of these settings are in `core/model/apps/appSettings.ts`, beside their type. */
export const SETTING_LIMITS = {
  memoryMb: { least: 16, most: 2 ** 20 },
  healthPath: 500,
  buildValues: 100,
  commands: 10,
  allowedCallers: 100,
  trustedProxies: 200,
} as const;

export const RELEASE_LIMITS = {
  types: 10,
  keptReleases: 20,
  /** Releases with an older image can't be rolled back to. */
  keptImages: 3,
  /** How long a new process may take to listen. START_SECONDS in the app's config sets it. */
  startSeconds: { default: 60, most: 300 },
  releaseCommandMinutes: 30,
} as const;
