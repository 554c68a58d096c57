import type { FolderReader } from '../ports/tools';

const PYTHON =
  /(?:^|\/)(?:requirements(?:[^/]*|\/[^/]*)\.(?:txt|in)|pyproject\.toml|Pipfile|setup\.py|environment\.ya?ml|Dockerfile)$/;

/** Servers that keep a visitor's session in one process, and reach it with several requests. Their clients do not count. */
const LIBRARIES = [
  {
    files: /(?:^|\/)package\.json$/,
    name: /"(socket\.io|engine\.io|sockjs|primus|@nestjs\/platform-socket\.io|@feathersjs\/socketio|fastify-socket\.io|sails-hook-sockets)"\s*:/,
  },
  {
    files: PYTHON,
    name: /(?<![\w.-])((?:python|flask|fastapi)[-_]socketio|python[-_]engineio|sockjs[-_]tornado|streamlit|gradio|nicegui|chainlit|shiny)(?![\w.-])/i,
  },
  {
    files: /(?:^|\/)(?:go\.mod|Cargo\.toml|pom\.xml|build\.gradle[.kts]*)$/,
    name: /(go-socket\.io|socket\.io(?!-client)|sockjs-go|socketioxide|netty-socketio|vaadin)/,
  },
  { files: /\.csproj$/, name: /(SignalR)(?!\.Client)/ },
];
const MAX_FILES = 50;

/** The library for which the app needs sticky sessions. `names` are the files that are sent. */
export async function findStickyLibrary(
  folders: FolderReader,
  folder: string,
  names: readonly string[],
): Promise<string | undefined> {
  const own = names.filter((name) => !/(?:^|\/)(?:node_modules|site-packages|vendor)\//.test(name));
  for (const { files, name } of LIBRARIES) {
    for (const file of own.filter((each) => files.test(each)).slice(0, MAX_FILES)) {
      const text = (await folders.readText(folder, file).catch(() => undefined)) ?? '';
      const found = name.exec(text.replaceAll(/(?:^|\s)#.*/g, ''))?.[1];
      if (found !== undefined) return found;
    }
  }
  return undefined;
}
