import { it } from 'node:test';
import { runOutages } from './story';

it('A cluster with a database, Redis, uploads, backups, alerts and a job', { timeout: 3_600_000 }, (story) =>
  runOutages(story, { isLong: true }),
);
