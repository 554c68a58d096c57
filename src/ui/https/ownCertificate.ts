/** The item of App Settings for the owner's certificates. */
import { readFile, stat } from 'node:fs/promises';
import * as vscode from 'vscode';
import { refuse } from '../../core/model/apps/appRules';
import { bundleSizeProblem, LOCAL_REFUSES_OWN, type Certificate } from '../../core/model/apps/https';
import { hasLocalHttps } from '../../core/model/cluster/names';
import { joinNames } from '../../core/model/format';
import { decodeText } from '../../core/parse/text';
import type { Arguments } from '../arguments';
import type { FoundApp } from '../calls/findApp';
import { choose, confirm, showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';

const domainsWithOwn = (certificates: readonly Certificate[]): string[] =>
  certificates.flatMap(({ domain, isOwn }) => (isOwn === true ? domain : []));

export const ownCertificateItem = (certificates: readonly Certificate[]) =>
  ({
    name: 'certificate',
    label: 'Own certificate',
    description: joinNames(domainsWithOwn(certificates), 3) || 'none',
    detail: 'It replaces the automatic certificates of its domains, and gives HTTPS to a wildcard.',
  }) as const;

const add = ({ core, cluster, app }: FoundApp, pem: string) =>
  withProgress(`Adding the certificate to ${app}`, (context) =>
    core.apps.https.addCertificate(cluster.id, app, pem, context),
  );

const remove = ({ core, cluster, app }: FoundApp, only?: Certificate) =>
  withProgress(`Removing the certificate from ${app}`, (context) =>
    core.apps.https.removeCertificate(cluster.id, app, only, context),
  );

async function readChosenFiles(): Promise<string | undefined> {
  const title = 'Choose the PEM Files of the Certificate, Its Chain and Its Key';
  const files = await vscode.window.showOpenDialog({ title, openLabel: 'Add Certificate', canSelectMany: true });
  if (files === undefined) return undefined;
  const texts = [];
  for (const { fsPath } of files) {
    refuse(bundleSizeProblem({ length: (await stat(fsPath)).size }));
    texts.push(decodeText(await readFile(fsPath)));
  }
  return texts.join('\n');
}

async function changeAsChosen(found: FoundApp, certificates: readonly Certificate[]) {
  const adding = { label: 'Add a certificate…', domain: undefined };
  const removals = domainsWithOwn(certificates).map((domain) => ({ label: `Remove that of ${domain}`, domain }));
  const chosen =
    removals.length === 0 ? adding : await choose([adding, ...removals], { title: `Own certificates of ${found.app}` });
  if (chosen?.domain !== undefined) {
    const detail = 'Its domains return to automatic certificates. A wildcard gets none, and loses HTTPS.';
    const isConfirmed = await confirm(`Remove your certificate for ${chosen.domain}?`, detail, 'Remove Certificate');
    return isConfirmed
      ? await remove(
          found,
          certificates.find(({ domain }) => domain === chosen.domain),
        )
      : undefined;
  }
  if (chosen !== undefined && hasLocalHttps(found.cluster.domain)) refuse(LOCAL_REFUSES_OWN);
  const pem = chosen && (await readChosenFiles());
  return pem === undefined ? undefined : await add(found, pem);
}

export async function askForOwnCertificate(found: FoundApp, certificates: readonly Certificate[]): Promise<void> {
  const { message, warning } = (await changeAsChosen(found, certificates)) ?? {};
  if (message !== undefined)
    void (warning === undefined ? showInfo(message) : showWarning(`${message} ${warning}`, 'OK'));
}

/** For an API caller. `certificate` is the text of a bundle, or null. Resolves with a warning, if there is one. */
export async function applyCertificateArgument(found: FoundApp, args: Arguments): Promise<string | undefined> {
  if (!args.has('certificate')) return undefined;
  return (await (args.value('certificate') === null ? remove(found) : add(found, args.secret('certificate')))).warning;
}
