import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';

const SCHEME = 'deis-plan';
/** VS Code reopens editors after a reload, so the last document is stored under this key. */
const STORAGE_KEY = 'deis.document';
/** Shown for documents that are not stored. */
const EXPIRED = 'This plan has expired. Run *Create Cheap Cluster* for a new one.\n';

interface StoredDocument {
  readonly path: string;
  readonly markdown: string;
}

const PIXELS = { row: 22, paragraph: 38 } as const;
/** A quick pick with more rows scrolls in a usual window. */
const MAX_ROWS = 16;

/** As high as the quick pick that covers the top of the document. */
const paddingFor = (rows: number): string =>
  '&nbsp;\n\n'.repeat(Math.ceil((Math.min(rows, MAX_ROWS) * PIXELS.row) / PIXELS.paragraph));

/** Read-only documents such as plans, shown as rendered markdown in the editor area. */
export class PlanDocuments implements vscode.TextDocumentContentProvider, vscode.Disposable {
  readonly #documents = new Map<string, string>();
  readonly #changed = new vscode.EventEmitter<vscode.Uri>();
  readonly #registration = vscode.workspace.registerTextDocumentContentProvider(SCHEME, this);

  readonly onDidChange = this.#changed.event;

  constructor(private readonly storage: vscode.Memento) {
    const stored = storage.get<StoredDocument>(STORAGE_KEY);
    if (stored !== undefined) this.#documents.set(stored.path, stored.markdown);
  }

  provideTextDocumentContent(uri: vscode.Uri): string {
    return this.#documents.get(uri.path) ?? EXPIRED;
  }

  async show(title: string, markdown: string): Promise<void> {
    await this.#show(createAddress(title), markdown);
  }

  /** Shows a document while `ask` runs. The document is padded so that a quick pick of so many `rows` does not cover its beginning. */
  async showWhile<T>(title: string, markdown: string, ask: () => Thenable<T>, rows = 5): Promise<T> {
    const uri = createAddress(title);
    await this.#show(uri, paddingFor(rows) + markdown);
    try {
      return await ask();
    } finally {
      this.#set(uri, markdown);
    }
  }

  dispose(): void {
    this.#registration.dispose();
    this.#changed.dispose();
  }

  async #show(uri: vscode.Uri, markdown: string): Promise<void> {
    this.#set(uri, markdown);
    await vscode.commands.executeCommand('markdown.showPreview', uri);
  }

  #set(uri: vscode.Uri, markdown: string): void {
    this.#documents.set(uri.path, markdown);
    void this.storage.update(STORAGE_KEY, { path: uri.path, markdown } satisfies StoredDocument);
    this.#changed.fire(uri);
  }
}

/**
 * Each document gets a new address. VS Code closes the text behind a preview after three minutes, and showing the same address
 * again would then show the old text.
 */
const createAddress = (title: string): vscode.Uri =>
  vscode.Uri.from({ scheme: SCHEME, path: `/${randomUUID()}/${title}.md` });
