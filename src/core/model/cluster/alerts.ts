/** The settings of alerts. The extension and the agent share these rules. */

export const ALERT_FORMATS = ['slack', 'discord', 'ntfy', 'json'] as const;
export type AlertFormat = (typeof ALERT_FORMATS)[number];

export const FORMAT_TITLES: Readonly<Record<AlertFormat, string>> = {
  slack: 'Slack',
  discord: 'Discord',
  ntfy: 'ntfy',
  json: 'JSON',
};

/** Both addresses are secrets. */
export interface AlertSettings {
  readonly url: string;
  readonly format: AlertFormat;
  readonly heartbeatUrl?: string | undefined;
}

export interface AlertStatus {
  readonly format: AlertFormat;
  readonly hasHeartbeat: boolean;
  /** The number of messages that have not been delivered yet. */
  readonly waiting: number;
  /** Why the last delivery failed. */
  readonly problem?: string | undefined;
  readonly heartbeatProblem?: string | undefined;
}

const MAX_URL_LENGTH = 2_000;

/** The result never quotes the address. */
export function alertUrlProblem(url: string, what: 'webhook' | 'heartbeat'): string | undefined {
  if (url.length > MAX_URL_LENGTH) return `The ${what} address can have at most ${MAX_URL_LENGTH} characters.`;
  if (!/^https?:\/\/[^\s\p{Cc}]+$/iu.test(url) || !URL.canParse(url))
    return `The ${what} address must be a URL that begins with https:// or http:// and has no spaces.`;
  return undefined;
}

export function alertSettingsProblem({ url, format, heartbeatUrl }: AlertSettings): string | undefined {
  const problem = alertUrlProblem(url, 'webhook');
  if (problem !== undefined) return problem;
  if (format === 'ntfy' && new URL(url).pathname === '/')
    return 'The address has no topic. Enter one such as https://ntfy.sh/your-topic.';
  return heartbeatUrl === undefined ? undefined : alertUrlProblem(heartbeatUrl, 'heartbeat');
}

/** Undefined unless the address belongs to one of the public services. */
export function detectFormat(url: string): AlertFormat | undefined {
  if (!URL.canParse(url)) return undefined;
  const { hostname, pathname } = new URL(url);
  if (/^hooks\.slack(-gov)?\.com$/.test(hostname)) return 'slack';
  if (/(^|\.)discord(app)?\.com$/.test(hostname)) return pathname.endsWith('/slack') ? 'slack' : 'discord';
  return hostname === 'ntfy.sh' ? 'ntfy' : undefined;
}
