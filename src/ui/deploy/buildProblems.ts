import { readFile } from 'node:fs/promises';
import path from 'node:path';
import * as vscode from 'vscode';
import { linesOf } from '../../core/deploy/dockerfile/parse';
import { isDeployFailure, type DockerfileProblem } from '../../core/model/deploys/deployFailure';
import { decodeText } from '../../core/parse/text';
import type { AppToDeploy, DeploySource } from '../../core/ports/apps';
import type { Services } from '../calls/services';

/** Created with the first problem. */
let collection: vscode.DiagnosticCollection | undefined;
const following = new Map<string, vscode.Disposable>();

/** The Dockerfile that a deploy builds. */
export async function findDockerfile({ operator }: Services, source: DeploySource): Promise<string | undefined> {
  if (source.kind === 'image') return undefined;
  const name = source.kind === 'docker' ? source.dockerfile : undefined;
  return await (await operator.get()).deploys.locateDockerfile(source.folder, name).catch(() => undefined);
}

/** Clears the entries of the Dockerfiles in Problems. If `build` fails at the lines of one, they get new ones. */
export async function withBuildProblems<T>(
  services: Services,
  sources: readonly AppToDeploy[],
  build: () => Promise<T>,
): Promise<T> {
  const files = [];
  for (const { app, source } of sources) {
    const file = await findDockerfile(services, source);
    if (file === undefined) continue;
    following.get(file)?.dispose();
    files.push({ app, file, built: await readLines(file) });
  }
  try {
    return await build();
  } catch (error) {
    if (!isDeployFailure(error)) throw error;
    const { line, message, problems, failedApp = sources[0]?.app } = error;
    const failed = files.find(({ app }) => app === failedApp);
    if (line !== undefined && failed !== undefined)
      await follow(services, failed.file, (now) => locate({ line, message }, problems, failed.built, now));
    throw error;
  }
}

/** The problem of an unsupported instruction follows its line until that line is removed. Any edit clears the problem of a failed build. */
function locate(
  failed: DockerfileProblem,
  problems: readonly DockerfileProblem[],
  built: readonly string[],
  now: readonly string[],
): DockerfileProblem[] {
  if (problems.length === 0) return built.join('\n') === now.join('\n') ? [failed] : [];
  return problems.flatMap(({ line, message }) => {
    const text = built[line - 1];
    const earlier = built.slice(0, line - 1).filter((other) => other === text).length;
    const moved = now.flatMap((other, index) => (other === text ? index + 1 : []))[earlier];
    return moved === undefined ? [] : { line: moved, message };
  });
}

/** Shows the problems for as long as the file has any, in its editor or on the disk. */
async function follow(
  { context }: Services,
  file: string,
  find: (lines: readonly string[]) => DockerfileProblem[],
): Promise<void> {
  if (collection === undefined) {
    collection = vscode.languages.createDiagnosticCollection('deis');
    context.subscriptions.push(collection, new vscode.Disposable(() => following.forEach((one) => void one.dispose())));
  }
  const uri = vscode.Uri.file(file);
  const isIt = (other: vscode.Uri): boolean => other.toString() === uri.toString();
  const update = async (): Promise<void> => {
    const edited = vscode.workspace.textDocuments.find((document) => isIt(document.uri) && document.isDirty);
    const lines = edited === undefined ? await readLines(file) : linesOf(edited.getText());
    if (following.get(file) !== subscription) return;
    const problems = find(lines);
    if (problems.length === 0) subscription.dispose();
    else
      collection?.set(
        uri,
        problems.map((problem) => toDiagnostic(problem, lines)),
      );
  };
  const watcher = vscode.workspace.createFileSystemWatcher(new vscode.RelativePattern(path.dirname(file), '*'));
  const onChange = (changed: vscode.Uri): void => void (isIt(changed) && update());
  following.get(file)?.dispose();
  const subscription = vscode.Disposable.from(
    watcher,
    ...[watcher.onDidChange, watcher.onDidCreate, watcher.onDidDelete].map((on) => on(onChange)),
    vscode.workspace.onDidChangeTextDocument(({ document }) => onChange(document.uri)),
    new vscode.Disposable(() => {
      following.delete(file);
      collection?.delete(uri);
    }),
  );
  following.set(file, subscription);
  await update();
}

function toDiagnostic({ line, message }: DockerfileProblem, lines: readonly string[]): vscode.Diagnostic {
  const index = Math.max(0, Math.min(line, lines.length) - 1);
  const diagnostic = new vscode.Diagnostic(new vscode.Range(index, 0, index, lines[index]?.length ?? 0), message);
  diagnostic.source = 'Deis';
  return diagnostic;
}

/** None if the file is gone. */
const readLines = (file: string): Promise<string[]> =>
  readFile(file).then(
    (bytes) => linesOf(decodeText(bytes)),
    () => [],
  );
