import type { Framework } from './framework';
import { findAppObject, gunicorn } from './pythonServers';

export const flask: Framework = {
  sign: 'flask',
  python: {
    serveFile(file, text) {
      const app = findAppObject('Flask', file, text);
      return app && { name: 'Flask', ...gunicorn(app.folder, app.isFactory ? `'${app.target}()'` : app.target) };
    },
  },
};
