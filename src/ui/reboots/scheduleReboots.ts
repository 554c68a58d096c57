import { USUAL_WINDOW, WINDOW_HOURS } from '../../core/defaults/reboots';
import { describeWindow, lastStart, WEEK_MS, WEEKDAYS, type RebootWindow } from '../../core/model/cluster/reboots';
import { isOnServers, isPublic } from '../../core/model/machines/providers';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Arguments } from '../arguments';
import { clusterCommand } from '../calls/frames';
import { choose, confirm, tell } from '../dialogs';
import { withProgress } from '../progress';

const OFF = 'Turn Off Weekly Reboots';

interface Schedule {
  readonly window?: RebootWindow;
}

function readSchedule(args: Arguments): Schedule {
  if (args.boolean('off', false)) return {};
  args.confirmed('Letting the nodes reboot by themselves');
  const hour = args.integer('hour', { min: 0, max: 23, fallback: USUAL_WINDOW.hour });
  return { window: { day: args.oneOf('day', WEEKDAYS, USUAL_WINDOW.day), hour } };
}

function inLocalTime(window: RebootWindow): string {
  const next = new Date(lastStart(window, Date.now()) + WEEK_MS);
  return `${next.toLocaleString('en', { weekday: 'long', hour: 'numeric', minute: '2-digit' })} on this computer`;
}

async function askForSchedule(cluster: ClusterSnapshot): Promise<Schedule | undefined> {
  const { name, production, reservedIp, database, alerts } = cluster;
  const title = `Schedule Reboots of ${name}`;
  const days = [...WEEKDAYS, ...(production?.reboots?.window === undefined ? [] : [OFF])];
  const chosen = await choose(days, { title, placeHolder: 'On which day may the nodes reboot?' });
  const day = WEEKDAYS.find((each) => each === chosen);
  if (day === undefined) return chosen === undefined ? undefined : {};
  const items = Array.from({ length: 24 }, (_, hour) => ({ day, hour })).map((window) => ({
    label: describeWindow(window),
    description: inLocalTime(window),
    window,
  }));
  const window = (await choose(items, { title, placeHolder: `When do the ${WINDOW_HOURS} hours begin?` }))?.window;
  if (window === undefined) return undefined;
  const detail = [
    'Nodes that have a reboot due are drained and rebooted one at a time, even while VS Code is closed. A node reboots only while all others are healthy and every copy of your data is current.',
    isOnServers(cluster) && 'A reboot also interrupts everything else that you run on the server.',
    database !== undefined && 'Queries are interrupted briefly when the primary of the database moves.',
    isPublic(cluster) &&
      reservedIp?.movesByItself !== true &&
      'This cluster has no address failover, so visitors whom DNS sends to a node get no answer while it reboots.',
    alerts === undefined && 'Alerts are off, so you are not told if a node does not return.',
  ];
  const question = `Let ${name} reboot its nodes every ${describeWindow(window)}?`;
  return (await confirm(question, detail.filter(Boolean).join('\n\n'), 'Schedule Reboots')) ? { window } : undefined;
}

export const scheduleReboots = clusterCommand(
  {
    question: 'Which cluster should reboot its nodes by itself?',
    needs: 'updates',
    allow: ['day', 'hour', 'off', 'confirmed'],
  },
  async ({ core, cluster }, call) => {
    const schedule = call.by === 'apiCaller' ? readSchedule(call.args) : await askForSchedule(cluster);
    if (schedule === undefined) return undefined;
    const { id, name } = cluster;
    await withProgress(`Scheduling the reboots of ${name}`, (context) =>
      core.ask(id, 'updates', 'scheduleReboots', schedule, context),
    );
    const { window } = schedule;
    tell(
      call,
      window === undefined
        ? `The nodes of ${name} no longer reboot by themselves.`
        : `The nodes of ${name} that have a reboot due will reboot every ${describeWindow(window)}.`,
    );
    return undefined;
  },
);
