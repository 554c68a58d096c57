import type { Command } from '../calls/services';
import { appSettings } from './appSettings';
import { createApp } from './create';
import { destroyApp } from './destroy';
import { addDomain, removeDomain } from '../router/domains';
import { disableHttps, enableHttps, showCertificates } from '../https/commands';
import { openApp } from './open';
import { rollBack } from './rollBack';
import { runInApp } from './runInApp';
import { scaleApp } from './scale';
import { runJob } from '../jobs/commands';
import { setConfig } from './setConfig';
import { showLogs } from './showLogs';
import { stopReleaseCommand } from './stopReleaseCommand';
import { trustProxy } from '../router/trustProxy';

export const appCommands: Readonly<Record<string, Command>> = {
  'deis.app.create': createApp,
  'deis.app.open': openApp,
  'deis.app.scale': scaleApp,
  'deis.app.setConfig': setConfig,
  'deis.app.settings': appSettings,
  'deis.app.trustProxy': trustProxy,
  'deis.app.addDomain': addDomain,
  'deis.app.removeDomain': removeDomain,
  'deis.https.enable': enableHttps,
  'deis.https.disable': disableHttps,
  'deis.https.showCertificates': showCertificates,
  'deis.app.rollBack': rollBack,
  'deis.app.stopReleaseCommand': stopReleaseCommand,
  'deis.app.showLogs': showLogs,
  'deis.app.run': runInApp,
  'deis.app.runJob': runJob,
  'deis.app.destroy': destroyApp,
};
