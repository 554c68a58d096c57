import {
  ALERT_FORMATS,
  alertUrlProblem,
  detectFormat,
  FORMAT_TITLES,
  type AlertFormat,
  type AlertSettings,
} from '../../core/model/cluster/alerts';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Arguments } from '../arguments';
import { clusterCommand } from '../calls/frames';
import type { Command } from '../calls/services';
import { choose, confirm, showInputBox, tell } from '../dialogs';
import { withProgress } from '../progress';
import type { TargetOptions } from '../target';

const FORMAT_HINTS: Readonly<Record<AlertFormat, string>> = {
  slack: 'also for services that accept its webhooks',
  discord: 'the webhook of a channel',
  ntfy: 'a topic on your own server',
  json: 'for your own script',
};

const CLUSTERS: TargetOptions = {
  question: "Which cluster's alerts do you mean?",
  needs: 'alerts',
  none: 'No cluster can send alerts. Create a cluster with Docker Swarm.',
};

function readSettings(args: Arguments): AlertSettings {
  const url = args.secret('url').trim();
  const format = args.oneOf('format', ALERT_FORMATS, detectFormat(url) ?? 'json');
  return { url, format, ...(args.has('heartbeatUrl') && { heartbeatUrl: args.secret('heartbeatUrl').trim() }) };
}

async function askForUrl(
  title: string,
  what: 'webhook' | 'heartbeat',
  placeHolder: string,
  prompt: string,
): Promise<string | undefined> {
  const validateInput = (text: string): string | undefined =>
    what === 'heartbeat' && text.trim() === '' ? undefined : alertUrlProblem(text.trim(), what);
  const options = { title, password: true, ignoreFocusOut: true };
  return (await showInputBox({ ...options, placeHolder, prompt, validateInput }))?.trim();
}

async function askForFormat(title: string): Promise<AlertFormat | undefined> {
  const items = ALERT_FORMATS.map((format) => ({
    format,
    label: FORMAT_TITLES[format],
    description: FORMAT_HINTS[format],
  }));
  return (await choose(items, { title, placeHolder: 'Which format does the webhook expect?' }))?.format;
}

async function askForSettings({ name, alerts }: ClusterSnapshot): Promise<AlertSettings | undefined> {
  const title = `Set Up Alerts for ${name}`;
  const url = await askForUrl(
    title,
    'webhook',
    'Webhook address',
    'Paste the address of a Slack or Discord webhook, an ntfy topic, or your own service. It is stored only in the cluster.',
  );
  if (url === undefined) return undefined;
  const format = detectFormat(url) ?? (await askForFormat(title));
  if (format === undefined) return undefined;
  const heartbeatUrl = await askForUrl(
    title,
    'heartbeat',
    'Heartbeat address (optional)',
    `The cluster calls this address every five minutes, so that a monitoring service notices if all nodes are down. Leave it empty ${alerts?.hasHeartbeat === true ? 'to stop the current' : 'for no'} heartbeat.`,
  );
  return heartbeatUrl === undefined ? undefined : { url, format, ...(heartbeatUrl !== '' && { heartbeatUrl }) };
}

const setUp = clusterCommand(
  { ...CLUSTERS, allow: ['url', 'format', 'heartbeatUrl'] },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const settings = call.by === 'apiCaller' ? readSettings(call.args) : await askForSettings(cluster);
    if (settings === undefined) return;
    await withProgress(`Sending a test alert from ${name}`, (context) => core.alerts.setUp(id, settings, context));
    tell(call, `Alerts are on for ${name}. A test was sent.`);
  },
);

const sendTest = clusterCommand(CLUSTERS, async ({ core, cluster: { id, name } }, call) => {
  await withProgress(`Sending a test alert from ${name}`, (context) =>
    core.ask(id, 'alerts', 'testAlerts', {}, context),
  );
  tell(call, `The webhook has accepted a test alert from ${name}.`);
});

const turnOff = clusterCommand(
  { ...CLUSTERS, confirms: 'Turning off the alerts' },
  async ({ core, cluster: { id, name } }, call) => {
    const detail = 'The cluster forgets the webhook, the heartbeat address and any messages that it has not delivered.';
    if (call.by === 'user' && !(await confirm(`Turn off the alerts of ${name}?`, detail, 'Turn Off Alerts'))) return;
    await withProgress(`Turning off the alerts of ${name}`, (context) =>
      core.ask(id, 'alerts', 'turnOffAlerts', {}, context),
    );
  },
);

export const alertCommands: Readonly<Record<string, Command>> = {
  'deis.alerts.setUp': setUp,
  'deis.alerts.sendTest': sendTest,
  'deis.alerts.turnOff': turnOff,
};
