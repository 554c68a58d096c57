/** Runs the recipes of docs/restore.md as they are written. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Bucket } from '../../../../src/core/model/data/backups';
import { POSTGRES_PROGRAMS } from '../../../../src/protocol/database/server';
import { run } from '../../../base/program';
import { restic } from '../../rig/oldBackups';
import { context, type OpenCluster } from '../../rig/window';

/** The block of code that contains `text`. */
export function recipeWith(text: string): string {
  const blocks = readFileSync('docs/restore.md', 'utf8').matchAll(/^```\w+\n([^`]+)^```/gm);
  return [...blocks].map(([, code = '']) => code).find((code) => code.includes(text)) ?? assert.fail(text);
}

/** A PostgreSQL with an empty database, whose owner is no superuser. Its arguments are the recipe and a query. */
const OTHER_HOST = `export PATH=${POSTGRES_PROGRAMS}:$PATH PGHOST=/srv/host NEW_DATABASE_URL=postgres://tenant@/new
cd /srv/host
initdb -D data -U postgres --no-sync -E UTF8 --locale=C -c dynamic_shared_memory_type=mmap -c jit=off > /dev/null
pg_ctl start -s -D data -l log -o "-h '' -k $PGHOST"
trap 'pg_ctl stop -s -D data -m immediate' EXIT
psql -qU postgres -c 'CREATE ROLE tenant LOGIN' -c 'CREATE DATABASE new OWNER tenant'
sh -ec "$1"
psql -Atc "$2" "$NEW_DATABASE_URL"`;

/** Takes the rows of the app `shop` to another host in `root`, and gives the answer to `query` there. */
export async function moveRows({ operator, id }: OpenCluster, root: string, query: string): Promise<string> {
  await run('chroot', root, 'mkdir', '/srv/host');
  await operator.backups.download(id, 'shop', `${root}/srv/host/shop.dump`, context);
  await run('chroot', root, 'chown', '-R', 'daemon', '/srv/host');
  const words = ['sh', '-ec', OTHER_HOST, 'sh', recipeWith('pg_restore --no-owner'), query];
  return (await run('chroot', '--userspec=daemon:daemon', root, ...words)).trim();
}

/** As if the cluster were gone. */
export async function readConfigInBucket(root: string, bucket: Bucket, app: string) {
  const words = recipeWith('cluster.json').trim().split(' ').slice(3);
  const { apps } = JSON.parse(await restic(root, bucket, ...words)) as {
    apps: { name: string; release: { config: Record<string, string> } }[];
  };
  return apps.find(({ name }) => name === app)?.release.config;
}
