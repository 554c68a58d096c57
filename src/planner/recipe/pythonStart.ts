/** Decides how a Python app is started. */
import { SCRIPTS, type PythonFacts } from '../../core/deploy/project/facts/python';
import { FRAMEWORKS } from '../../core/deploy/project/frameworks/frameworks';
import type { PythonServer } from '../../core/deploy/project/frameworks/pythonServers';
import { findPort } from './ports';

export interface PythonStart {
  readonly framework: PythonServer | undefined;
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** The packages that the command runs, which the app need not list. */
  readonly packages: readonly string[];
  readonly port: number;
  /** The app's own code or command decides where it listens. */
  readonly choosesAddress: boolean;
  /** Its server is one that the Dockerfile can't tell to trust the router. */
  readonly hasOtherServer: boolean;
}

const PORT = 8000;
const FLASK_PORT = 5000;
/** Signs that a script starts a web server. */
const SERVES = /port\b(?<!import|export|report)|serve|listen|\.launch\(|\b(?:app|ui|uvicorn|web)\.run/i;

const ofFramework = (framework: PythonServer): PythonStart => ({
  framework,
  command: ['sh', '-c', framework.line],
  packages: framework.packages,
  port: PORT,
  choosesAddress: false,
  hasOtherServer: false,
});

/** `script`: the text of the file that the command runs. */
function ofProcfile(web: string, framework: PythonServer | undefined, script = ''): PythonStart {
  const packages = [...new Set(web.match(/\b(?:gunicorn|uvicorn)\b/g))];
  return {
    framework,
    command: ['sh', '-c', web],
    packages,
    port: findPort([web, script], /\bflask .*run\b/.test(web) ? FLASK_PORT : PORT),
    choosesAddress: true,
    hasOtherServer: packages.length === 0,
  };
}

function ofScript({ sources }: PythonFacts): PythonStart | undefined {
  const script = SCRIPTS.find((name) => SERVES.test(sources.get(name) ?? ''));
  if (script === undefined) return undefined;
  return {
    framework: undefined,
    command: ['python', script],
    packages: [],
    port: findPort([sources.get(script) ?? ''], PORT),
    choosesAddress: true,
    hasOtherServer: false,
  };
}

/** `web` is the Procfile's command. Undefined: no web server was found. */
export function choosePythonStart(project: PythonFacts, web: string | undefined): PythonStart | undefined {
  const [ofProject] = FRAMEWORKS.flatMap(({ python }) => python?.serveProject?.(project, web) ?? []);
  if (web !== undefined) {
    const script = ofProject === undefined ? /\S+\.py\b/.exec(web)?.[0] : undefined;
    return ofProcfile(web, ofProject, project.sources.get(script ?? ''));
  }
  const [ofFile] = [...project.sources].flatMap(([file, text]) =>
    FRAMEWORKS.flatMap(({ python }) => python?.serveFile?.(file, text) ?? []),
  );
  const framework = ofProject ?? ofFile;
  return framework === undefined ? ofScript(project) : ofFramework(framework);
}

const WEB_SERVERS = ['gunicorn', 'uvicorn', 'flask'] as const;
export type WebServer = (typeof WEB_SERVERS)[number];

/** A command that names no server may start any of them. */
export function listServers({ ranges }: PythonFacts, { packages }: PythonStart): WebServer[] {
  return WEB_SERVERS.filter((name) => packages.length === 0 || packages.includes(name) || ranges.has(name));
}
