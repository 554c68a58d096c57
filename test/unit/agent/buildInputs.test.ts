import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planBuildInputs, withIsolation, type AppVariables } from '../../../src/agent/deploy/buildInputs';
import { adviseOnSyntax, withoutSyntaxDownload } from '../../../src/agent/deploy/dockerfile';

const plan = (steps: string, values: Partial<AppVariables>) =>
  planBuildInputs(`FROM a\n${steps}`, { config: {}, listed: [], fromFiles: {}, ...values });

describe('The values of a build', () => {
  it('are the public and the listed ones that the Dockerfile takes, and reach no command line', () => {
    const config = { VITE_A: 'config', NEXT_PUBLIC_B: '', LISTED: 'listed', UNLISTED: 'no', UNUSED: 'no' };
    const { env, flags, dockerfile, notes } = plan('arg DEIS_PUBLIC_VALUES\r\nARG LISTED=1 \\\n UNLISTED FILE', {
      config,
      listed: ['LISTED', 'UNUSED', 'FILE'],
      fromFiles: { VITE_A: 'file', REACT_APP_C: 'file', FILE: 'no' },
    });
    assert.deepEqual(env, { VITE_A: 'config', NEXT_PUBLIC_B: '', REACT_APP_C: 'file', LISTED: 'listed' });
    assert.deepEqual(
      flags,
      Object.keys(env).map((name) => `--build-arg=${name}`),
    );
    assert.equal(dockerfile.split('\n')[1], 'arg NEXT_PUBLIC_B REACT_APP_C VITE_A DEIS_PUBLIC_VALUES\r');
    assert.match(notes.join(), /does not get UNLISTED\./);
  });

  it('replace the default of an ARG only if they are in the configuration', () => {
    const values = { config: { VITE_A: 'config' }, fromFiles: { VITE_B: 'file', VITE_C: 'file' } };
    assert.deepEqual(plan('ARG VITE_A=1 VITE_B=1 VITE_C=""', values).env, { VITE_A: 'config', VITE_C: 'file' });
  });

  it('may refer to public values only', () => {
    const fromFiles = { VITE_A: '${VITE_B}/$VITE_B ${VITE_NO:-x} \\$Y $5', VITE_C: '$KEY', VITE_D: '$VITE_D' };
    const { env, warnings } = plan('ARG DEIS_PUBLIC_VALUES', { fromFiles, config: { VITE_B: '$b', KEY: 'secret' } });
    assert.deepEqual(env, { VITE_A: '$b/$b x $Y $5', VITE_B: '$b' });
    assert.match(warnings.join(), /no value for VITE_C, VITE_D\./);
  });

  it('get a warning if a Dockerfile that builds a page does not take them', () => {
    const config = { VITE_A: '1' };
    assert.match(plan('RUN npm run build', { config }).warnings.join(), /no ARG for VITE_A/);
    assert.deepEqual(plan('RUN apt-get install build-essential', { config }).warnings, []);
  });

  it('are refused if they would change the docker command itself', () => {
    assert.throws(() => plan('ARG HOME', { config: { HOME: '/app' }, listed: ['HOME'] }), /HOME can't be passed/);
  });

  for (const options of ['id=NPM_TOKEN', 'id=npm-token', 'target=/root/.npm_token', 'id=a,env=NPM_TOKEN'])
    it(`reach a secret with ${options}, whose step is cached until the value changes`, () => {
      const withToken = (NPM_TOKEN: string) =>
        plan(`RUN --mount=type=secret,${options} npm ci`, { config: { NPM_TOKEN }, listed: ['NPM_TOKEN'] });
      assert.deepEqual(Object.values(withToken('one').env), ['one']);
      assert.equal(withToken('one').dockerfile, withToken('one').dockerfile);
      assert.notEqual(withToken('one').dockerfile, withToken('two').dockerfile);
    });

  it('are hidden in the output unless they are public', () => {
    const config = { KEY: `${'k'.repeat(66)}\r\n  a.b*c\n`, VITE_A: 'shown' };
    const { redact } = plan('ARG KEY VITE_A', { config, listed: ['KEY'] });
    assert.equal(redact(`#5 ${'k'.repeat(66)} shown a.b*c`), '#5 [hidden] shown [hidden]');
  });
});

describe('The line # syntax=', () => {
  const isKept = (step: string): boolean =>
    withoutSyntaxDownload(`# syntax=docker/dockerfile:1\nFROM a\n${step}`).startsWith('# syntax');

  it('stays for what Dockerfile syntax 1.7 lacks, and is advised where it is missing', () => {
    for (const step of [
      'copy --link \\\n --exclude=*.md . .',
      'COPY --parents a/b .',
      'COPY --chmod=+x a .',
      'ADD --unpack=true a.tar .',
      'ADD https://example.com/a.git?tag=v1 .',
      'RUN --mount=type=secret,id=a,env=A true',
      'RUN --not-invented-yet true',
      'ONBUILD COPY --exclude=a . .',
    ]) {
      assert.ok(isKept(step), step);
      assert.match(adviseOnSyntax(`FROM a\n${step}`) ?? '', /^Line 2 /);
    }
  });

  it('goes for all else', () => {
    for (const step of [
      'COPY --from=a --chown=1 --chmod=0755 --link a .',
      'RUN --mount=type=cache,target=/a,sharing=locked tar --exclude=a',
      'HEALTHCHECK --start-interval=1s CMD true',
      'RUN <<END\nCOPY --parents\nEND',
      'CMD --help',
    ])
      assert.ok(!isKept(step), step);
  });
});

describe('The build of one app', () => {
  const inputs = plan('ARG GIT_TRACE', { config: { GIT_TRACE: '/root/file' }, listed: ['GIT_TRACE'] });
  const cachesOf = (app: string, secret: string) =>
    withIsolation(inputs, app, secret).flags.find((flag) => flag.startsWith('--build-arg=BUILDKIT_CACHE_MOUNT_NS='));

  it("finds its caches again, under a name that another app can't work out without the cluster's secret", () => {
    assert.equal(cachesOf('shop', 'one'), cachesOf('shop', 'one'));
    assert.equal(new Set([cachesOf('shop', 'one'), cachesOf('shop', 'two'), cachesOf('staging', 'one')]).size, 3);
  });

  it('starts no git on the node, which would obey its values', () => {
    assert.deepEqual(withIsolation(inputs, 'shop', 'one').env, { GIT_TRACE: '/root/file', BUILDX_GIT_INFO: 'false' });
  });
});
