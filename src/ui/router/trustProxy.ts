import { hasPlatform } from '../../core/model/cluster/apps';
import { clusterCommand } from '../calls/frames';
import { showInputBox, tell } from '../dialogs';
import { withProgress } from '../progress';
import { count } from '../words';

const splitNetworks = (text: string): string[] => [...new Set(text.match(/[^\s,;]+/g))];

/** Sets the networks whose X-Forwarded-* headers reach the apps. An API caller that names no networks only reads them. */
export const trustProxy = clusterCommand(
  {
    question: 'Which cluster is behind a proxy?',
    cluster: hasPlatform,
    needs: 'appSettings',
    none: 'Only a Docker Swarm cluster can trust a proxy.',
    allow: ['networks'],
  },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const { apps } = core;
    const read = () => withProgress(`Reading ${name}`, ({ signal }) => apps.readTrustedProxies(id, signal));
    const store = async (networks: readonly string[]): Promise<readonly string[]> => {
      await withProgress(`Updating the routers of ${name}`, (context) => apps.setTrustedProxies(id, networks, context));
      return networks;
    };
    if (call.by === 'apiCaller')
      return { networks: await (call.args.has('networks') ? store(call.args.strings('networks')) : read()) };

    const answer = await showInputBox({
      title: `Trust a Proxy in Front of ${name}`,
      prompt:
        "Paste the proxy's networks, such as Cloudflare's from https://www.cloudflare.com/ips/, so that apps see each visitor's own address. Leave it empty to trust no proxy.",
      placeHolder: '203.0.113.0/24 2001:db8::/32',
      value: (await read()).join(' '),
      ignoreFocusOut: true,
      validateInput: (text) => apps.findProxyProblem(id, splitNetworks(text)),
    });
    if (answer === undefined) return undefined;
    const { length } = await store(splitNetworks(answer));
    tell(call, `${name} trusts the X-Forwarded headers of ${length === 0 ? 'no proxy' : count(length, 'network')}.`);
    return undefined;
  },
);
