import { findText, majorOf } from '../facts/code';
import { optionOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { Framework } from './framework';
import { hashedIn, lacksStart, singlePage, type Output } from './outputs';

const outputOf = (name: string, config: string): Output =>
  /\bssr\s*:\s*false/.test(config)
    ? { ...singlePage(`${optionOf(config, 'buildDirectory') ?? 'build'}/client`), hashed: hashedIn('assets') }
    : lacksStart(`a ${name} app`);

export const reactRouter: Framework = {
  sign: '@react-router/dev',
  // Its server does not trust X-Forwarded-Proto, and since version 8.3.1 an action compares the scheme of the Origin too.
  warnings(code) {
    const isServed = Object.values(code.scripts).some((line) => line.includes('react-router-serve'));
    const isSettled = findText(code, /^react-router\.config\./, /allowedActionOrigins|\bssr\s*:\s*false/).length > 0;
    if (!isServed || isSettled || majorOf(code, '@react-router/dev') < 8) return undefined;
    const text =
      "Over HTTPS, React Router refuses every form and login. List the app's domains under allowedActionOrigins in react-router.config.ts.";
    return [{ text, source: code.source }];
  },
  node: {
    devServers: ['react-router dev', 'react-router preview'],
    fileServers: ['react-router-serve'],
    plainSteps: ['react-router build'],
    output: (project) => outputOf('React Router', configOf(project, 'react-router')),
  },
};

/** React Router's former name. */
export const remix: Framework = {
  sign: '@remix-run/dev',
  node: {
    devServers: ['remix dev', 'remix preview'],
    fileServers: ['remix-serve'],
    output: (project) => outputOf('Remix', configOf(project, 'vite')),
  },
};
