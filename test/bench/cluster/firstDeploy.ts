/** The first deploy of a small Flask app to a new cluster, on a replica of Python's image and with real packages. */
import { setTimeout as sleep } from 'node:timers/promises';
import { folderOf } from '../../cluster/apps/apps';
import { openRegistries } from '../../cluster/rig/registries';
import { publishReplica } from '../../cluster/rig/replicas';
import type { Contender } from './contender';
import { startMeasuring, type Cost } from './cost';
import { notesOf } from './figures';
import { createWithPlainCommands } from './plain';
import { createWithProduct } from './product';
import { visit } from './visitors';

const BASE = 'python:3.13-slim';
const PROCESSES = 3;
const LIMIT_SECONDS = 600;

const { folder } = folderOf({
  'requirements.txt': 'flask\ngunicorn\n',
  'app.py': `import socket, flask
app = flask.Flask(__name__)
@app.get('/')
def home(): return socket.gethostname()
`,
  Dockerfile: `FROM ${BASE} AS build
COPY requirements.txt /
RUN python -m venv /venv && /venv/bin/pip install --no-cache-dir -r /requirements.txt
FROM ${BASE}
COPY --from=build /venv /venv
COPY app.py /
EXPOSE 8000
CMD ["/venv/bin/gunicorn", "--bind=:8000", "app:app"]
`,
});

interface FirstDeploy {
  /** Until every router and every process has answered. */
  readonly whole: Cost;
  /** From the end of the build to the first answer of any router. */
  readonly afterBuild: Cost;
}

/** The answers end the measurement, not the command: `docker service create` waits 5 seconds more. */
async function measure(cluster: Contender): Promise<FirstDeploy> {
  const sinceStart = startMeasuring();
  let sinceBuild = sinceStart;
  let afterBuild: Cost | undefined;
  const deploying = cluster.deploy(folder, () => (sinceBuild = startMeasuring()));
  const processes = new Set<string>();
  const deadline = performance.now() + LIMIT_SECONDS * 1000;
  while (performance.now() < deadline) {
    // Only a failed deploy cuts the pause short.
    const pause = sleep(200);
    await Promise.race([pause, deploying.then(() => pause)]);
    const pages = (await Promise.all(cluster.nodes.map(visit))).filter((page) => page !== undefined);
    if (pages.length === 0) continue;
    afterBuild ??= sinceBuild();
    for (const page of pages) processes.add(page);
    if (pages.length < cluster.nodes.length || processes.size < PROCESSES) continue;
    const whole = sinceStart();
    await deploying;
    return { whole, afterBuild };
  }
  throw new Error(`Only ${processes.size} processes have answered within ${LIMIT_SECONDS} s.`);
}

async function measureOnNew(name: string, createCluster: () => Promise<Contender>): Promise<FirstDeploy> {
  const cluster = await createCluster();
  try {
    return notesOf(name)('first deploy', await measure(cluster));
  } finally {
    await cluster.destroy();
  }
}

export async function takeFirstDeploys(count: number): Promise<{ plain: FirstDeploy; ours: FirstDeploy }[]> {
  const restoreStandIn = await publishReplica(BASE);
  const closeRegistries = await openRegistries();
  try {
    const runs = [];
    for (let run = 1; run <= count; run++)
      runs.push({
        plain: await measureOnNew(`run ${run}, plain commands`, createWithPlainCommands),
        ours: await measureOnNew(`run ${run}, product`, createWithProduct),
      });
    return runs;
  } finally {
    await closeRegistries();
    await restoreStandIn();
  }
}
