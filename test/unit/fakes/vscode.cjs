/** As much of VS Code's API as the commands for apps need. A test replaces the functions of `window` that ask or tell the user. */
const nothing = () => undefined;

class Disposable {
  constructor(dispose = nothing) {
    this.dispose = dispose;
  }

  static from = () => new Disposable();
}

const listen = () => new Disposable();

class Uri {
  scheme = 'file';

  constructor(fsPath) {
    Object.assign(this, { fsPath, path: fsPath });
  }

  static file = (fsPath) => new Uri(fsPath);
  static parse = String;
}

class EventEmitter {
  event = listen;
  fire = nothing;
  dispose = nothing;
}

class CancellationError extends Error {
  name = 'Canceled';
}

class MarkdownString {
  constructor(value = '') {
    this.value = value;
  }

  appendMarkdown(text) {
    this.value += text;
  }
}

class LanguageModelToolResult {
  constructor(content) {
    this.content = content;
  }
}

module.exports = {
  CancellationError,
  Disposable,
  EventEmitter,
  LanguageModelToolResult,
  MarkdownString,
  Uri,
  Diagnostic: Object,
  LanguageModelTextPart: String,
  Position: Object,
  Range: Object,
  RelativePattern: Object,
  ThemeColor: Object,
  ThemeIcon: Object,
  ExtensionMode: { Test: 3 },
  ProgressLocation: {},
  QuickInputButtons: {},
  QuickPickItemKind: { Separator: -1 },
  commands: { executeCommand: async () => undefined },
  env: { openExternal: async () => true, clipboard: { writeText: async () => undefined } },
  languages: { createDiagnosticCollection: () => ({ set: nothing, delete: nothing }) },
  window: {
    createOutputChannel: () => ({ append: nothing, appendLine: nothing, show: nothing }),
    showTextDocument: async () => undefined,
    tabGroups: { all: [], close: async () => true },
    withProgress: (_, task) => task({ report: nothing }, { onCancellationRequested: listen }),
  },
  workspace: {
    isTrusted: true,
    getConfiguration: () => ({ get: nothing }),
    textDocuments: [],
    workspaceFolders: [],
    onDidChangeTextDocument: listen,
    createFileSystemWatcher: () => ({ onDidChange: listen, onDidCreate: listen, onDidDelete: listen }),
  },
};
