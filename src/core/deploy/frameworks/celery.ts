import type { Framework } from './framework';

export const celery: Framework = {
  sign: /^(?:\w+\/)?\w+\/celery(?:_app)?\.py$/,
  newest: ['celery', 5],
  worker({ source }) {
    const file = source.split('/').slice(-2).join('/');
    const command = `celery -A ${file.slice(0, -'.py'.length).replace('/', '.')} worker`;
    return { command, root: source.slice(0, -file.length), files: [file], tool: { python: 'celery' } };
  },
};
