import type { Framework } from './framework';
import { findAppObject, uvicorn } from './pythonServers';

export const fastApi: Framework = {
  sign: 'fastapi',
  python: {
    serveFile(file, text) {
      const app = findAppObject('FastAPI', file, text);
      return app && { name: 'FastAPI', ...uvicorn(app.folder, app.isFactory ? `--factory ${app.target}` : app.target) };
    },
  },
};
