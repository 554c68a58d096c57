import path from 'node:path';
import type { DeployQuestions, FileOfSeveral, Scheduler } from '../../core/deploy/flow/shared/caller';
import { APP_FILE } from '../../core/model/apps/appFile';
import { hasAbility } from '../../core/model/cluster/abilities';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { cancelled, invalidInput } from '../../core/model/errors';
import { lastDeploys } from '../apps/lastDeploys';
import type { Services } from '../calls/services';
import { showPassword } from '../calls/showPassword';
import { confirm, showInfo } from '../dialogs';
import { pick, type PickOptions } from '../wizard';

const AS_COPY = 'Deploy as Staging Copy';
const AS_PUBLIC = 'Deploy as Public Site';

/** The app that this window has deployed the folder as, or else the one with the folder's name. */
function findApp(services: Services, cluster: ClusterSnapshot, folder: string, namesake: string | undefined) {
  const runs = (app: string | undefined): boolean => cluster.processes?.some((each) => each.app === app) === true;
  const deployed = lastDeploys(services).filter(
    (last) => last.folder === folder && last.clusterId === cluster.id && last.isReleased,
  );
  // Only a healthy cluster can tell that the app is gone.
  const last = deployed.find(({ app }) => cluster.state !== 'healthy' || runs(app));
  return last?.app ?? (runs(namesake) ? namesake : undefined);
}

/** Either answer can do harm, and nothing shows which is right. */
async function decide<T>(question: PickOptions<T>): Promise<T> {
  const answer = await pick({ ...question, hasNoDefault: true });
  if (typeof answer !== 'object') throw cancelled();
  return answer.value;
}

const askForOriginal = (folder: string, apps: readonly string[]): Promise<string | undefined> =>
  decide<string | undefined>({
    title: `Does the project in ${path.basename(folder)} run on this cluster already?`,
    placeholder: "This clone lacks the history of these apps, so git can't tell. Choose an answer.",
    items: [
      { label: 'No, it is another project', value: undefined },
      ...apps.map((app) => ({ label: `Yes, as ${app}`, description: 'offers a staging copy', value: app })),
    ],
  });

async function chooseAppOfFile({ asked, apps, elsewhere }: FileOfSeveral): Promise<string> {
  const [original = asked] = apps;
  if (!apps.includes(asked)) {
    const detail = `${asked} is a staging copy of ${original}. The next deploy or push of ${original} applies the file too, so it must say what ${original} has.`;
    if (await confirm(`Write ${APP_FILE} from ${original}?`, detail, `Write from ${original}`)) return original;
    throw cancelled();
  }
  const chosen = await decide<string | undefined>({
    title: 'This folder runs as several apps. Which one is production?',
    placeholder: `${APP_FILE} is written from that one, and the next deploy or push of each applies it.`,
    items: [
      ...apps.map((app) => ({ label: app, value: app })),
      ...(elsewhere === undefined ? [] : [{ label: elsewhere, value: undefined }]),
    ],
  });
  if (chosen !== undefined) return chosen;
  throw invalidInput(
    `Nothing was written, because ${elsewhere} is on another cluster. Run Write ${APP_FILE} on that app.`,
  );
}

const warnOfScheduler = ({ app, library }: Scheduler): string =>
  `${app} uses ${library}. No pause stops a scheduler in a web process, so its tasks will run in the copy too.`;

/** For one deploy or command. */
export function stagingQuestions(services: Services): NonNullable<DeployQuestions['staging']> {
  const originals = new Map<string, Promise<string | undefined>>();
  return {
    usualAppOf: ({ id }, folder) =>
      lastDeploys(services).find((last) => last.folder === folder && last.clusterId === id)?.app,
    appElsewhere: (here, folder, namesake) =>
      services.operator.snapshots().flatMap((cluster) => {
        const isOther = cluster.id !== here?.id && hasAbility(cluster, 'databases');
        const app = isOther ? findApp(services, cluster, folder, namesake) : undefined;
        return app === undefined ? [] : `${app} on ${cluster.name}`;
      })[0],
    chooseOriginal(folder, apps) {
      const answer = originals.get(apps.join()) ?? askForOriginal(folder, apps);
      originals.set(apps.join(), answer);
      return answer;
    },
    chooseAppOfFile,
    async offer({ app }, original, schedulers) {
      const protection = `A staging copy has a password, and its scheduled jobs and workers are paused. You can change both in App Settings. Its web processes run as usual, so they can still send mail.`;
      const detail = [protection, ...schedulers.map(warnOfScheduler)].join('\n\n');
      const question = `This folder already runs as ${original}. Protect ${app} as a staging copy?`;
      const answer = await showInfo(question, { modal: true, detail }, AS_COPY, AS_PUBLIC);
      if (answer === undefined) throw cancelled();
      return answer === AS_COPY;
    },
    showPassword: (app, password, warnings) => void showPassword(app, password, warnings),
  };
}
