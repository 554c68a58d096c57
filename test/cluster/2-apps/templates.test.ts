/** The Dockerfiles that Deploy App writes. That for Node is in 0-window. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { stage } from '../rig/stage';
import { sharedCluster, type OpenCluster } from '../rig/window';
import { deploy, destroyApps, visit } from './apps';

const SECRETS = { '.env': 'TOKEN=secret', '.git/config': 'secret' };

const APPS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  flask: {
    'requirements.txt': 'flask\n',
    'app.py': `import os, flask
app = flask.Flask(__name__)
app.route("/")(lambda: "flask %d %s" % (6 * 7, os.path.exists(".env")))
`,
  },
  fastapi: {
    'pyproject.toml': '[project]\nname = "a"\nversion = "1"\nrequires-python = ">=3.11"\ndependencies = ["fastapi"]\n',
    'src/shop/main.py': 'from fastapi import FastAPI\napi = FastAPI()\napi.get("/")(lambda: ["fastapi", 6 * 7])\n',
  },
  django: {
    'requirements.txt': 'Django\n',
    'manage.py': 'import os\nos.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")\n',
    'shop/settings.py': 'SECRET_KEY = "a"\nALLOWED_HOSTS = ["*"]\nROOT_URLCONF = "shop.wsgi"\n',
    'shop/wsgi.py': `import manage
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path
application = get_wsgi_application()
urlpatterns = [path("", lambda _: HttpResponse("django %d" % (6 * 7)))]
`,
  },
  gopher: {
    'go.mod': 'module example.com/shop\n\ngo 1.22\n',
    'cmd/shop/main.go': `package main
import ("fmt"; "net/http")
func main() {
  http.ListenAndServe(":9090", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "go ", 6*7) }))
}
`,
  },
  // Its own list lets everything in.
  pages: { '.dockerignore': '', 'index.html': 'static 42', 'a/.env.local': 'secret', '.well-known/a.txt': 'known' },
};

describe('A folder without a Dockerfile', { concurrency: true }, () => {
  let cluster: OpenCluster;
  before(async () => void (cluster = await sharedCluster()));
  after(() => destroyApps(cluster, ...Object.keys(APPS)));

  /** Gives the address. */
  async function deployWithDraft(app: string): Promise<string> {
    const folder = mkdtempSync(path.join(stage.folder, 'app-'));
    const write = (files: Readonly<Record<string, string>>): void => {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
        writeFileSync(path.join(folder, name), text, { mode: 0o600 });
      }
    };
    write({ ...APPS[app], ...SECRETS });
    const [draft] = await cluster.operator.deploys.draftDockerfiles(folder);
    assert.ok(draft);
    write({
      Dockerfile: draft.dockerfile,
      ...(draft.dockerignore !== undefined && { '.dockerignore': draft.dockerignore }),
    });
    return (await deploy(cluster, app, { kind: 'docker', folder })).address;
  }

  const ANSWERS = { flask: 'flask 42 False', fastapi: '["fastapi",42]', django: 'django 42', gopher: 'go 42' };
  for (const [app, answer] of Object.entries(ANSWERS)) {
    it(`${app} gives its own answer`, async () =>
      assert.equal(await visit(await deployWithDraft(app)), `200 ${answer}`));
  }

  it('static files are served, but not the Dockerfile, .env or .git', async () => {
    const address = await deployWithDraft('pages');
    assert.deepEqual(
      [await visit(address), await visit(`${address}/.well-known/a.txt`)],
      ['200 static 42', '200 known'],
    );
    for (const name of ['Dockerfile', '.dockerignore', '.env', 'a/.env.local', '.git/config'])
      assert.match(await visit(`${address}/${name}`), /^404 /, name);
  });
});
