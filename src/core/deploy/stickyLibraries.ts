import { findSign, type SentFiles, type Sign } from './signs';

const PYTHON =
  /(?:^|\/)(?:requirements(?:[^/]*|\/[^/]*)\.(?:txt|in)|pyproject\.toml|Pipfile|setup\.py|environment\.ya?ml|Dockerfile)$/;

/** Servers that keep a visitor's session in one process, and reach it with several requests. Their clients do not count. */
const LIBRARIES = [
  {
    files: /(?:^|\/)package\.json$/,
    pattern:
      /"(socket\.io|engine\.io|sockjs|primus|@nestjs\/platform-socket\.io|@feathersjs\/socketio|fastify-socket\.io|sails-hook-sockets)"\s*:/,
  },
  {
    files: PYTHON,
    pattern:
      /(?<![\w.-])((?:python|flask|fastapi)[-_]socketio|python[-_]engineio|sockjs[-_]tornado|streamlit|gradio|nicegui|chainlit|shiny)(?![\w.-])/i,
  },
  {
    files: /(?:^|\/)(?:go\.mod|Cargo\.toml|pom\.xml|build\.gradle[.kts]*)$/,
    pattern: /(go-socket\.io|socket\.io(?!-client)|sockjs-go|socketioxide|netty-socketio|vaadin)/,
  },
  { files: /\.csproj$/, pattern: /(SignalR)(?!\.Client)/ },
];

/** The library for which the app needs sticky sessions. */
export const findStickyLibrary = (files: SentFiles): Promise<Sign | undefined> => findSign(files, LIBRARIES);
