import { optionOf } from '../facts/manifest';
import { configOf } from '../facts/node';
import type { Framework } from './framework';
import { lacksStart, singlePage, type Output } from './outputs';

const outputOf = (name: string, config: string): Output =>
  /\bssr\s*:\s*false/.test(config)
    ? singlePage(`${optionOf(config, 'buildDirectory') ?? 'build'}/client`)
    : lacksStart(`a ${name} app`);

export const reactRouter: Framework = {
  sign: '@react-router/dev',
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
