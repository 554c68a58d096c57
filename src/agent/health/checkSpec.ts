/**
 * The health check of a web process. Docker runs it, and Swarm lets a process replace its predecessor once it has passed. Swarm would
 * also kill all processes at once when their database is down, so Docker never calls one unhealthy: `HealthWatch` decides.
 */
import { HOLD_PATH, INTERNAL_ROUTER } from '../../protocol/router';
import { LIMITS } from '../../protocol/rules';
import type { Build } from '../cluster/releaseRecord';
import { BUSYBOX, NANOSECONDS as SECONDS, inspectContainer, KILLED } from '../docker/containers';
import type { Image } from '../docker/images';

export type Check = NonNullable<Build['check']>;

/** The exit code of a check that was skipped because the process does not listen. */
export const NOT_LISTENING = 111;
/** The same if it listens, but not in the way that the routers come. */
export const REFUSES_IPV4 = 112;
const NEVER = 1e9;
const PATH_TIMEOUT_SECONDS = 4;
const CLOSE_SECONDS = 15;
const AGENT_SECONDS = 10;

/** Matches a line of /proc/net/tcp or tcp6 for a socket that listens on `port`, unless only on the loopback. */
export function listeningPattern(port: number): string {
  const hex = port.toString(16).toUpperCase().padStart(4, '0');
  return `^ *[0-9]+: (0+|(0{16}FFFF0000)?[0-9A-F]{6}([^7].|7[^F])):${hex} [0-9A-F:]+ 0A `;
}

/** The image's HEALTHCHECK, with Docker's defaults. */
export function imageCheck({ Healthcheck, Shell }: Image['Config']): Check | undefined {
  const [form, ...words] = Healthcheck?.Test ?? [];
  if (!Healthcheck || (form !== 'CMD' && form !== 'CMD-SHELL') || words.length === 0) return undefined;
  return {
    command: form === 'CMD' ? words : [...(Shell ?? ['/bin/sh', '-c']), ...words],
    interval: Healthcheck.Interval || 30 * SECONDS,
    timeout: Healthcheck.Timeout || 30 * SECONDS,
    startPeriod: Healthcheck.StartPeriod,
    retries: Healthcheck.Retries || 3,
  };
}

/** Runs with the connection as stdin and stdout. wget would follow redirects, and nc alone would half-close the connection. */
const REQUEST = String.raw`printf 'GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: deis-health-check\r\nAccept: */*\r\nX-Forwarded-Proto: https\r\nConnection: close\r\n\r\n' "$0" "$1"
while read -t ${PATH_TIMEOUT_SECONDS} -r protocol status rest; do case "$protocol $status" in HTTP/*' '[2-9]*) echo "$status" >&3; break ;; esac; done
[ -z "$status" ] || exec ${BUSYBOX} timeout 1 ${BUSYBOX} cat 3>&- > /dev/null`;

/** It connects to the container's own name, because some servers listen on that address only. */
const PATH_CHECK = `status=$(${BUSYBOX} nc -w ${PATH_TIMEOUT_SECONDS} "$(${BUSYBOX} hostname)" "$1" -e ${BUSYBOX} sh -c "$0" "$2" "$3" 3>&1) 2> /dev/null
case $status in
  [23]*) exit 0 ;;
  '') echo "GET $2 got no answer within ${PATH_TIMEOUT_SECONDS} s." ;;
  *) echo "GET $2 for $3 answered with status $status" ;;
esac
exit 1`;

/** A process that hangs has failed twice after 16 s at the latest. */
export const pathCheck = (port: number, path: string, host: string): Check => ({
  command: [BUSYBOX, 'sh', '-c', PATH_CHECK, REQUEST, `${port}`, path, host],
  interval: 4 * SECONDS,
  timeout: (PATH_TIMEOUT_SECONDS + 3) * SECONDS,
  startPeriod: 0,
  retries: 2,
});

const FINDS_LISTENER = `${BUSYBOX} grep -Eqs "$0" /proc/net/tcp /proc/net/tcp6`;
const LISTENS = `${FINDS_LISTENER} || exit ${NOT_LISTENING}`;
const OWN_ADDRESS = `own=$(${BUSYBOX} ip -4 -o addr show scope global); own=\${own#*inet }`;

/**
 * The routers' requests arrive at the container's IPv4 address, and only a connection shows whether a socket on [::] accepts them. Only a
 * refusal counts: a connection to a busy process may time out.
 */
const accepts = (port: number): string => `${OWN_ADDRESS}
case $(LC_ALL=C ${BUSYBOX} nc -w 1 "\${own%%/*}" ${port} -e ${BUSYBOX} true 2>&1) in *refused*) exit ${REFUSES_IPV4} ;; esac`;

/**
 * A server such as gunicorn listens before its workers have loaded the app, and exits if they fail. Only a worker closes a connection that
 * has ended without a request, so this waits for that, and then looks again. A process that keeps the connection open passes too.
 */
const serves = (port: number): string => `${OWN_ADDRESS}
case $(LC_ALL=C ${BUSYBOX} timeout ${CLOSE_SECONDS} ${BUSYBOX} nc "\${own%%/*}" ${port} < /dev/null 2>&1 > /dev/null) in *refused*) exit ${REFUSES_IPV4} ;; esac
${LISTENS}`;

/**
 * Each run of a check costs more than many looks. So one run looks for the listener for two seconds, and the next follows at once. Any other
 * failure makes a pause instead.
 */
const LINGERS = `looks=0
until ${FINDS_LISTENER}; do [ $((looks += 1)) -lt 20 ] || exit ${NOT_LISTENING}; ${BUSYBOX} usleep 100000; done
trap '[ $? = 0 ] || ${BUSYBOX} usleep 400000' EXIT`;

/** What a check does besides looking for a listener. Each needs a newer agent than the one before. */
export type Probe = 'none' | 'connects' | 'waits' | 'lingers';

/** The program is looked up first, because BusyBox's shell prefers its own wget to the image's. */
const FIND_CHECK = `program=$(${BUSYBOX} which "$1") || { echo "$1 is not a program of the image."; exit 127; }`;
const RUN_CHECK = `${FIND_CHECK}
shift; exec "$program" "$@"`;

/** It exists unless the agent's last word was to wait. So an agent that is down or hangs holds nothing up, and is never asked again. */
const PASSED = '/dev/shm/.deis-passed';

/** Once all else has passed, it asks whether the process must wait because of its home page. See `homePage.ts`. */
const askAgent = (host: string, check: Check | undefined): string => `if [ ! -e ${PASSED} ]; then
${check === undefined ? '' : `${FIND_CHECK}\nshift; "$program" "$@" || exit\n`}${BUSYBOX} touch ${PASSED} 2> /dev/null
hold=$(${BUSYBOX} wget -qO- -Y off -T ${AGENT_SECONDS} "http://${INTERNAL_ROUTER.forApps}${HOLD_PATH}$(${BUSYBOX} hostname)/${host}" 2> /dev/null)
[ -n "$hold" ] || exit 0
${BUSYBOX} rm -f ${PASSED}; echo "$hold"; exit 1
fi`;

function testCommand(port: number, check: Check | undefined, probe: Probe, homePageHost?: string): string[] {
  const pattern = listeningPattern(port);
  if (check === undefined && probe === 'none')
    return [BUSYBOX, 'grep', '-Eqs', pattern, '/proc/net/tcp', '/proc/net/tcp6'];
  const connect = check === undefined && probe !== 'connects' ? serves : accepts;
  const script = [
    check === undefined && probe === 'lingers' ? LINGERS : LISTENS,
    ...(probe === 'none' ? [] : [connect(port)]),
    ...(homePageHost === undefined ? [] : [askAgent(homePageHost, check)]),
    ...(check === undefined ? [] : [RUN_CHECK]),
  ];
  return [BUSYBOX, 'sh', '-c', script.join('\n'), pattern, ...(check?.command ?? [])];
}

/**
 * Without `check`, a process that has started gets no request: its errors are no reason to stop it. An older `probe` without
 * `homePageHost` gives the check of older agents, to the letter: Swarm replaces the processes whose check changes.
 */
export function webHealthcheck(
  port: number,
  check: Check | undefined,
  startSeconds: number,
  probe: Probe,
  homePageHost?: string,
) {
  const Test = ['CMD', ...testCommand(port, check, probe, homePageHost)];
  if (check === undefined)
    return {
      Test,
      StartPeriod: LIMITS.startSeconds.most * SECONDS,
      StartInterval: SECONDS / (probe === 'lingers' ? 10 : 2),
      Interval: 30 * SECONDS,
      Timeout: 20 * SECONDS,
      Retries: 3,
    };
  return {
    Test,
    // After a node has died, many processes start at once, and take longer than in a deploy.
    StartPeriod: 2 * startSeconds * SECONDS,
    StartInterval: SECONDS,
    Interval: check.interval,
    Timeout: check.timeout,
    Retries: NEVER,
  };
}

const MAX_LINES = 10;

/** What the last health check that ran in a container printed, if it failed. */
export const readCheckOutput = async (id: string): Promise<string[]> =>
  describeChecks((await inspectContainer(id))?.State.Health?.Log ?? []);

export function describeChecks(checks: readonly { readonly ExitCode: number; readonly Output: string }[]): string[] {
  // A process that is being stopped closes its port, so its last checks are skipped.
  const ran = checks.filter(({ ExitCode }) => ExitCode !== NOT_LISTENING && ExitCode !== REFUSES_IPV4);
  // A check that is under way is killed with its container, and does not say why that was stopped.
  const last = ran.at(ran.at(-1)?.ExitCode === KILLED ? -2 : -1);
  if (last === undefined || last.ExitCode === 0) return [];
  const lines = last.Output.split(/[\r\n]+/).filter((line) => line.trim() !== '');
  return lines.length === 0 ? [`The check exited with code ${last.ExitCode}.`] : lines.slice(-MAX_LINES);
}
