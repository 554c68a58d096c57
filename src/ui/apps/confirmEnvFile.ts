import { readFile, readlink, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import * as vscode from 'vscode';
import { parseConfigLines } from '../../core/deploy/env/configLines';
import { localhostWarning } from '../../core/apps/localhostWarning';
import type { AppRules } from '../../core/model/apps/appRules';
import { ignoring, invalidInput } from '../../core/model/errors';
import { decodeText } from '../../core/parse/text';
import type { Services } from '../calls/services';
import { showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { appTarget, type Call, type Target } from '../target';
import { findApp, type FoundApp } from '../calls/findApp';
import { lastDeploys } from './lastDeploys';
import { isInside } from '../localFiles';

const MAX_BYTES = 1024 * 1024;
const MAX_NAMED = 60;
const SET = 'Set and Release';
const OTHER = 'Another App…';

interface Confirmed {
  readonly found: FoundApp;
  /** Those that the app lacks, or has with another value. */
  readonly values: Readonly<Record<string, string>>;
}

/** Lists the names that the file would add or change. The app of the file's folder is offered first. Undefined: cancelled, or nothing would change. */
export async function confirmEnvFile(
  services: Services,
  call: Extract<Call, { by: 'user' }>,
  file: string,
): Promise<Confirmed | undefined> {
  const name = path.basename(file);
  const text = await readText(file);
  // The user has chosen this file, but may not know that it stands for another one.
  const linkNote = await readlink(file)
    .then(async () => [`${name} is a link to ${await realpath(file)}.`])
    .catch(() => []);
  let remembered = await findRemembered(services, file);
  for (;;) {
    if (remembered === undefined) delete call.target;
    else call.target = remembered;
    const found = await findApp(services, call, `configure with ${name}`);
    if (found === undefined) return undefined;
    const { core, cluster, app } = found;
    const values = parse(core.apps.rulesOf(cluster.id), name, text);
    const comparison = await withProgress(`Reading the configuration of ${app}`, ({ signal }) => {
      const compare = core.apps.compareConfig(cluster.id, app, values, signal);
      return remembered === undefined ? compare : compare.catch(ignoring('notFound'));
    });
    if (comparison !== undefined) {
      const { added, changed, kept } = comparison;
      const names = [...added, ...changed];
      const lists = [
        ...linkNote,
        line('Added', added),
        line('Changed', changed),
        line('Kept', kept),
        localhostWarning(values) ?? [],
      ].flat();
      const chosen = await showInfo(
        names.length === 0
          ? `${app} on ${cluster.name} already has all the values in ${name}.`
          : `Configure ${app} on ${cluster.name} with ${name}?`,
        {
          modal: true,
          detail: [
            ...lists,
            ...(names.length === 0 ? [] : ['This creates one release and restarts all processes.']),
          ].join('\n\n'),
        },
        ...(names.length === 0 ? [] : [SET]),
        ...(remembered === undefined ? [] : [OTHER]),
      );
      if (chosen === SET)
        return { found, values: Object.fromEntries(Object.entries(values).filter(([key]) => names.includes(key))) };
      if (chosen !== OTHER) return undefined;
    }
    remembered = undefined;
  }
}

function line(title: string, names: readonly string[]): string {
  const rest = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
  return `${title}: ${names.slice(0, MAX_NAMED).join(', ') || 'none'}${rest}`;
}

/** The app of the nearest folder above the file. */
async function findRemembered(services: Services, file: string): Promise<Target | undefined> {
  await services.operator.get();
  const [last] = lastDeploys(services)
    .filter(({ folder }) => isInside(folder, file))
    .sort((a, b) => b.folder.length - a.folder.length);
  const cluster = last && services.operator.find(last.clusterId);
  return cluster && appTarget(cluster, { name: last.app });
}

/** Reads the file, including unsaved changes in its editor. */
async function readText(file: string): Promise<string> {
  const edited = vscode.workspace.textDocuments.find(
    ({ uri, isDirty }) => isDirty && uri.scheme === 'file' && uri.fsPath === file,
  );
  if (edited !== undefined) return edited.getText();
  const unreadable = (): never => {
    throw invalidInput(`Can't read ${file}. Check that it is a file and that you have permission to read it.`);
  };
  const found = await stat(file).catch(unreadable);
  if (!found.isFile()) unreadable();
  if (found.size > MAX_BYTES) throw invalidInput(`${file} is larger than 1 MB. Keep only the app's variables in it.`);
  return decodeText(await readFile(file).catch(unreadable));
}

function parse(rules: AppRules, name: string, text: string): Readonly<Record<string, string>> {
  const parsed = parseConfigLines(rules, text);
  if ('problem' in parsed) throw invalidInput(`No variables from ${name} were set. ${parsed.problem}`);
  return parsed.values;
}
