import * as vscode from 'vscode';

/** Read-only documents in one language, such as unit files or logs. */
export class TextDocuments implements vscode.TextDocumentContentProvider, vscode.Disposable {
  readonly #texts = new Map<string, string>();
  readonly #changed = new vscode.EventEmitter<vscode.Uri>();
  readonly #registration: vscode.Disposable;

  readonly onDidChange = this.#changed.event;

  constructor(
    private readonly scheme: string,
    private readonly language: string,
  ) {
    this.#registration = vscode.workspace.registerTextDocumentContentProvider(scheme, this);
  }

  provideTextDocumentContent({ path }: vscode.Uri): string {
    return this.#texts.get(path) ?? '';
  }

  /** Returns the address under which the editor can open it. */
  store(folder: string, name: string, text: string): vscode.Uri {
    const uri = vscode.Uri.from({ scheme: this.scheme, path: `/${folder}/${name}` });
    // A log can have megabytes, so only the texts of open documents are kept.
    const open = vscode.workspace.textDocuments.map((each) => each.uri.path);
    for (const path of this.#texts.keys()) if (!open.includes(path)) this.#texts.delete(path);
    this.#texts.set(uri.path, text);
    this.#changed.fire(uri);
    return uri;
  }

  /** `line` is the one to scroll to. */
  async show(folder: string, name: string, text: string, line = 0): Promise<void> {
    const document = await vscode.workspace.openTextDocument(this.store(folder, name, text));
    await vscode.languages.setTextDocumentLanguage(document, this.language);
    await vscode.window.showTextDocument(document, { preview: true, selection: new vscode.Range(line, 0, line, 0) });
  }

  dispose(): void {
    this.#registration.dispose();
    this.#changed.dispose();
  }
}
