import { AgentError } from '../errors';
import type { NodeKind } from '../limits/budget';

const PROXY_ADVICE = 'If your network needs a proxy or a mirror, set it in your Docker, then run Repair Cluster.';

/** `local` is more advice for nodes on the user's computer. The first cause that fits counts. */
const CAUSES = [
  {
    words: /x509: certificate has expired/,
    text: "The registry's certificate has expired or is not valid yet. Check the node's clock.",
  },
  {
    words: /x509: |failed to verify certificate/,
    text: "The node does not trust the registry's certificate. A proxy that inspects HTTPS may have replaced it.",
    local: "Set deis.local.caFile to your company's CA certificate, then run Repair Cluster.",
  },
  {
    words: /proxy authentication required|: authenticationrequired/i,
    text: "The proxy refused the node's login. Check the user name and password in its URL.",
    local: 'Nodes take it from "proxies" in ~/.docker/config.json when you run Repair Cluster.',
  },
  {
    words: /proxyconnect |socks connect /,
    text: "The node can't reach its proxy.",
    local: 'Check the proxy of your Docker, then run Repair Cluster.',
  },
  {
    words: /dial tcp: lookup /,
    text: "The node can't resolve the registry's name. Check the name and the network.",
    local: PROXY_ADVICE,
  },
  {
    words: /(?:i\/o|handshake) timeout|timeout (?:exceeded|awaiting)|deadline exceeded|timed out/i,
    text: 'The connection to the registry timed out. Check the network.',
    local: PROXY_ADVICE,
  },
  {
    words:
      /dial tcp |connection reset|": (?:unexpected EOF|EOF|Forbidden|Bad Gateway|Service Unavailable)|: 50[0234] [A-Z]/,
    text: "The node can't reach the registry. Check the network.",
    local: PROXY_ADVICE,
  },
];

/** Whether BuildKit's last error is about the download of an image. That of a step quotes the command, which may have any words. */
export const isImageDownload = (reason: string): boolean =>
  !reason.includes('did not complete successfully') &&
  /resolve source metadata|failed to (?:do request|authorize|copy: )|httpReadSeeker/.test(reason);

/** The failure of an image's download, if the network or a rate limit has caused it. `reason` has Docker's words. */
export function explainDownload(reason: string, kind: NodeKind): AgentError | undefined {
  const said = `Docker says: ${reason}`;
  if (/toomanyrequests: |too many requests/i.test(reason)) {
    const text =
      "The registry's rate limit for downloads has been reached. Deploy from VS Code and log in when asked, or try again later.";
    return new AgentError('loginRejected', `${text} ${said}`, [reason]);
  }
  const cause = CAUSES.find(({ words }) => words.test(reason));
  return (
    cause && new AgentError('pullFailed', [cause.text, kind === 'local' && cause.local, said].filter(Boolean).join(' '))
  );
}
