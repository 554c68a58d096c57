/** How frameworks show that they run in development mode. A page that only writes about one must not match. */
import type { IncomingHttpHeaders } from 'node:http';
import type { Finding } from '../../protocol/checks';
import type { PageLinks } from './pageLinks';

export interface Answer extends PageLinks {
  readonly url: URL;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** No app has these paths. Werkzeug's debugger answers the query at any path. An app that sends each unknown path to its login still leaves /static/ alone. */
export const PROBED_PATHS = ['/deis-check?__debugger__=yes&cmd=resource&f=debugger.js', '/static/deis-check'];

type Test = (answer: Answer) => boolean;

const errorPage =
  (pattern: RegExp): Test =>
  ({ status, body }) =>
    status >= 400 && pattern.test(body);
const header =
  (name: string, pattern = /./): Test =>
  ({ headers }) =>
    pattern.test(String(headers[name] ?? ''));
const loads =
  (pattern: RegExp): Test =>
  ({ files }) =>
    files.some(({ pathname }) => pattern.test(pathname));

interface Sign {
  readonly framework: string;
  readonly shows: 'debugPage' | 'server';
  readonly tests: readonly Test[];
  readonly remedy: string;
}

/** Of several signs of one framework, the first is reported. */
const SIGNS: readonly Sign[] = [
  {
    framework: 'Django',
    shows: 'debugPage',
    tests: [
      errorPage(/because you have <code>DEBUG = True<\/code>/),
      ({ body }) => body.includes('<title>The install worked successfully! Congratulations!</title>'),
    ],
    remedy: 'Make DEBUG false in its settings',
  },
  {
    framework: 'Flask',
    shows: 'debugPage',
    tests: [
      ({ url, body }) => url.searchParams.has('__debugger__') && body.includes('EVALEX_TRUSTED'),
      errorPage(/src="\?__debugger__=yes/),
    ],
    remedy: 'Remove debug=True and FLASK_DEBUG, and start it with gunicorn',
  },
  {
    framework: 'Flask',
    shows: 'server',
    tests: [header('server', /^Werkzeug\//)],
    remedy: 'Start it with gunicorn instead of "flask run" or app.run()',
  },
  {
    framework: 'Python',
    shows: 'server',
    tests: [header('server', /^WSGIServer\//)],
    remedy: 'Start it with gunicorn instead of "manage.py runserver" or wsgiref',
  },
  {
    framework: 'Starlette',
    shows: 'debugPage',
    tests: [errorPage(/<title>Starlette Debugger<\/title>/)],
    remedy: 'Remove debug=True',
  },
  {
    framework: 'Express',
    shows: 'debugPage',
    tests: [errorPage(/<br> &nbsp; &nbsp;at /)],
    remedy: 'Set NODE_ENV to production',
  },
  {
    framework: 'Next.js',
    shows: 'server',
    tests: [loads(/\/_next\/static\/(?:development\/|chunks\/(?:webpack|react-refresh)\.js$)/), loads(/_hmr-client_/)],
    remedy: 'Run "next build" in the image, and start it with "next start" instead of "next dev"',
  },
  {
    framework: 'Vite',
    shows: 'server',
    tests: [loads(/\/@vite\/client$/), errorPage(/to `server\.allowedHosts` in vite\.config/)],
    remedy: 'Run its build script in the image, and serve the result instead of running the dev script',
  },
  {
    framework: 'Rails',
    shows: 'debugPage',
    tests: [errorPage(/<title>Action Controller: Exception caught<\/title>/)],
    remedy: 'Set RAILS_ENV to production',
  },
  {
    framework: 'Laravel',
    shows: 'debugPage',
    tests: [header('phpdebugbar-id'), errorPage(/window\.ignite\(|class="Whoops container"/)],
    remedy: 'Set APP_DEBUG to false',
  },
  {
    framework: 'Symfony',
    shows: 'debugPage',
    tests: [header('x-debug-token'), header('x-debug-exception')],
    remedy: 'Set APP_ENV to prod, and APP_DEBUG to 0',
  },
  {
    framework: 'PHP',
    shows: 'server',
    tests: [
      errorPage(/The requested resource <code class="url">/),
      // Only the built-in server sends the Host header back.
      (answer) => header('x-powered-by', /^PHP\//)(answer) && header('host')(answer),
    ],
    remedy: 'Serve it with Apache, FrankenPHP or PHP-FPM instead of "php -S" or "artisan serve"',
  },
  {
    framework: 'Phoenix',
    shows: 'debugPage',
    tests: [errorPage(/<title>Phoenix\.Router\.NoRouteError at /)],
    remedy: 'Build and run it with MIX_ENV=prod',
  },
];

function describe({ framework, shows, remedy }: Sign): string {
  return shows === 'debugPage'
    ? `The app answers with the debug pages of ${framework}, which show its code or settings to any visitor. ${remedy}.`
    : `The app runs on the development server of ${framework}, which is not made to be fast or safe in public. ${remedy}.`;
}

export function findDebugModes(answers: readonly Answer[]): Finding[] {
  const shown = SIGNS.filter(({ tests }) => tests.some((test) => answers.some(test)));
  return shown
    .filter((sign) => shown.find(({ framework }) => framework === sign.framework) === sign)
    .map((sign) => ({ kind: 'debug', subject: sign.framework, text: describe(sign) }));
}
