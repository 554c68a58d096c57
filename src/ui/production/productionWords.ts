import type { ProductionLine } from '../../core/model/cluster/production';
import type { Verdict } from '../../core/production/lines';

/** A command, with the title that the tooltip names. */
type Action = readonly [command: string, title: string];

/** A few words for the row, the command that a click runs, and what the user must know besides the line's purpose. */
export type Outcome = readonly [text: string, action?: Action | undefined, hint?: string];

interface Words<Line extends ProductionLine> {
  readonly label: string;
  readonly purpose: string;
  readonly outcomes: Readonly<Record<Verdict<Line>, Outcome>>;
}

const CONFIGURE: Action = ['deis.platform.configure', 'Configure Platform'];
const GIVE_TOKEN: Action = ['deis.reservedIp.giveToken', 'Give Reserved IP Token'];
const COPY_RECORDS: Action = ['deis.dns.copyRecords', 'Copy DNS Records'];
const CHECK_DNS: Action = ['deis.dns.check', 'Check DNS'];
const ENABLE_HTTPS: Action = ['deis.https.enable', 'Enable HTTPS'];
const SET_UP_ALERTS: Action = ['deis.alerts.setUp', 'Set Up Alerts'];
const EXPORT: Action = ['deis.cluster.exportAccess', 'Export Access'];
const DRILL: Action = ['deis.drill.run', 'Run Fault Drill'];

export const PRODUCTION_WORDS: { readonly [Line in ProductionLine]: Words<Line> } = {
  failover: {
    label: 'Address failover',
    purpose: 'With failover, the cluster moves its address away from a failed node, even while VS Code is closed.',
    outcomes: {
      done: ['on'],
      off: ['off', GIVE_TOKEN, 'Turn it on before you create the DNS records, because it changes them.'],
      noAddress: ['no reserved IP', CONFIGURE, 'Choose "Get a reserved IP" there.'],
      addressLost: ['reserved IP lost', ['deis.cluster.repair', 'Repair Cluster']],
      tokenFails: ['token fails', GIVE_TOKEN],
      inapplicable: [
        'not available',
        undefined,
        'Your own servers have no address that can move. DNS points to a failed server until you change it, so set up alerts.',
      ],
    },
  },
  dns: {
    label: 'DNS',
    purpose: 'Visitors find your apps through the DNS records of your own domain.',
    outcomes: {
      done: ['works', CHECK_DNS],
      noDomain: ['no domain of your own', CONFIGURE],
      needsRecords: ['create the records', COPY_RECORDS],
      unchecked: ['not checked', CHECK_DNS],
      failed: ['does not work', CHECK_DNS],
      limited: ['works, with limits', CHECK_DNS],
      bypassesReservedIp: ['update the records', COPY_RECORDS, 'Failover helps only if they point to the reserved IP.'],
    },
  },
  https: {
    label: 'HTTPS',
    purpose: 'Without HTTPS, anyone on the network path can read the pages and passwords of your visitors.',
    outcomes: {
      done: ['on'],
      off: ['off', ENABLE_HTTPS],
      staging: [
        'test certificates',
        ENABLE_HTTPS,
        'Browsers reject them. Reset the setting deis.https.directoryUrl first.',
      ],
      uncertified: ['certificate missing', ['deis.https.showCertificates', 'Show Certificates']],
    },
  },
  alerts: {
    label: 'Alerts',
    purpose: 'The cluster keeps running when a node fails, so you need alerts to learn of the failure.',
    outcomes: {
      done: ['on'],
      off: ['off', SET_UP_ALERTS],
      failing: ['delivery fails', SET_UP_ALERTS],
    },
  },
  backups: {
    label: 'Backups',
    purpose: 'Copies are not a backup: an app or a row that is deleted by mistake is deleted on every node.',
    outcomes: {
      done: ['on'],
      off: ['off', ['deis.database.setUpBackups', 'Set Up Backups']],
      failing: ['failing', ['deis.database.backUpNow', 'Back Up Now']],
      testFailed: ['restore test failed', ['deis.database.testRestore', 'Test Restore Now']],
      noRoom: [
        'little room for a restore',
        ['deis.database.testRestore', 'Test Restore Now'],
        'A restore needs room for a second copy of the database. Delete data or get larger disks first.',
      ],
      withoutApps: ['databases only', ['deis.database.includeApps', 'Include Apps in Backups']],
    },
  },
  access: {
    label: 'Second way of access',
    purpose: 'If you lose this computer, you need an access file to manage the cluster. Keep it somewhere else.',
    outcomes: {
      done: ['exported', EXPORT],
      off: ['none', EXPORT],
      oneKey: ['no second key', EXPORT, 'Only one access key is left.'],
      outdated: ['outdated', EXPORT, 'All nodes that the last file knows have been replaced.'],
    },
  },
  drill: {
    label: 'Fault drill',
    purpose: 'A drill shows whether your app and its data survive the loss of nodes. Deploy the app first.',
    outcomes: {
      done: ['passed', DRILL],
      off: ['not run yet', DRILL],
      failed: ['failed', DRILL, 'In the last drill, something did not recover, or rows were lost or unreadable.'],
    },
  },
};
