/** A program deploys a folder without deis.jsonc, and then an edit of it. */
import { textOf, type Computer, type Files } from '../deploys/computer';
import type { Fields } from './observedCluster';
import { APP } from './projects';
import type { Case, Trial } from './trial';

const Dockerfile = 'FROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n';
const compose = (...services: string[]): Files => ({ 'compose.yaml': ['services:', ...services].join('\n  ') });

/** `names` are texts of which the second deploy's warnings are asked whether they have them. */
const editOf = (
  name: string,
  { first, edited, names = [] }: { first: Files; edited: Files; names?: readonly string[] },
  then?: (trial: Trial, computer: Computer) => Promise<unknown>,
): Case => ({
  name: `edits/${name}`,
  async play(trial) {
    const { memory } = trial.cluster;
    const computer = trial.cluster.addComputer(first);
    let said = '';
    const deploy = async () => {
      const shown = await computer.deployAsApiCaller(APP);
      said = textOf(shown);
      return shown;
    };
    const look = (): Fields =>
      Object.fromEntries([
        ...memory.records.map((app) => [`${app.name} code`, memory.running(app.name)?.code ?? ''] as const),
        ...names.map((text) => [`a warning names ${text}`, String(said.includes(text))] as const),
      ]);
    await trial.step('deploy', deploy, look);
    computer.write(edited);
    await trial.step('deploy the edit', deploy, look);
    await then?.(trial, computer);
  },
});

export const EDITS: readonly Case[] = [
  editOf('new-tag-of-an-image', {
    first: compose('web: { image: "team/blog:1", ports: [80] }'),
    edited: compose('web: { image: "team/blog:2", ports: [80] }'),
  }),
  editOf('new-port', {
    first: { Dockerfile: Dockerfile.replace('EXPOSE 80\n', ''), ...compose('web: { build: ., ports: [3000] }') },
    edited: compose('web: { build: ., ports: [8080] }'),
  }),
  editOf('new-sql-file', {
    first: {
      Dockerfile,
      'package.json': '{"dependencies":{"pg":"8"}}',
      'migrations/001_notes.sql': 'CREATE TABLE notes (id int);\n',
    },
    edited: { 'migrations/002_tags.sql': 'CREATE TABLE tags (id int);\n' },
    names: ['002_tags.sql'],
  }),
  editOf(
    'rollback-with-the-release-command-of-fly-toml',
    {
      first: { Dockerfile, code: 'first', 'fly.toml': '[deploy]\nrelease_command = "migrate"\n' },
      edited: { code: 'second' },
    },
    (trial, computer) => {
      const [, { version = 0 } = {}] = trial.cluster.memory.record(APP).releases;
      return trial.step('roll back', () => computer.rollBack(APP, version));
    },
  ),
  editOf('built-service-called-database', {
    first: {
      Dockerfile,
      'store/Dockerfile': Dockerfile,
      ...compose('web: { build: ., ports: [80], depends_on: [database] }', 'database: { build: store, expose: [80] }'),
    },
    edited: { code: 'second', 'store/code': 'second store' },
  }),
];
