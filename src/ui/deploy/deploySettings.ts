/** The app settings that a deploy offers. */
import * as vscode from 'vscode';
import { namesOf } from '../../core/deploy/dockerfile/buildVariables';
import type { AppSettings } from '../../core/model/apps/appSettings';
import type { DeployContext } from '../../core/ports/apps';
import type { Services } from '../calls/services';
import { withProgress } from '../progress';

interface Where {
  readonly clusterId: string;
  readonly app: string;
}

async function change(
  { operator }: Services,
  { clusterId, app }: Where,
  settings: Partial<AppSettings>,
): Promise<void> {
  const { apps } = await operator.get();
  await withProgress(`Changing the settings of ${app}`, (context) =>
    apps.setSettings(clusterId, app, settings, context),
  );
}

/** A name that the user has left out is not offered again. Escape cancels the deploy. */
export const offeringBuildVariables =
  (services: Services, where: Where): NonNullable<DeployContext['offerBuildVariables']> =>
  async (uses, listed) => {
    const { workspaceState } = services.context;
    const key = `deploy.declinedValues:${where.clusterId}/${where.app}`;
    const declined = workspaceState.get<string[]>(key) ?? [];
    const names = namesOf(uses).filter((name) => !declined.includes(name));
    if (names.length === 0) return;
    const items = names.map((label) =>
      uses.some(({ name, by }) => name === label && by === 'arg')
        ? { label, detail: '$(warning) An ARG stays in the image, where anyone who has the image can read it' }
        : { label, detail: 'A mounted secret does not stay in the image', picked: true },
    );
    const chosen = await vscode.window.showQuickPick(items, {
      title: `Which variables of ${where.app} may the build read?`,
      placeHolder: 'You can change the answer in App Settings',
      canPickMany: true,
      ignoreFocusOut: true,
    });
    if (chosen === undefined) throw new vscode.CancellationError();
    const added = chosen.map(({ label }) => label);
    if (added.length > 0) await change(services, where, { buildValues: [...listed, ...added] });
    await workspaceState.update(key, [...declined, ...names.filter((name) => !added.includes(name))]);
  };
