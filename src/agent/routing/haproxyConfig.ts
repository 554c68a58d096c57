import { JOINED_PATH } from '../../core/model/routers';
import { OWN_REGISTRY } from '../images/registry';
import { HEALTH_PATH, PORTS } from '../protocol';
import { RUN_FOLDER } from '../system/files';
import type { Routing, Server, Tls } from './routes';

export const HAPROXY_CONFIG = `${RUN_FOLDER}/haproxy.cfg`;
export const CERTIFICATE_LIST = `${RUN_FOLDER}/certificates.list`;
export const CHALLENGE_PATH = '/.well-known/acme-challenge/';
export const MASTER_SOCKET = '/run/haproxy-master.sock';
export const WORKER_SOCKET = `${RUN_FOLDER}/haproxy.sock`;

export const backendName = (app: string): string => `app.${app}`;
export const serverSettings = ({ address, port }: Server): string => `${address}:${port} check inter 1s fall 2 rise 1`;

const reply = (status: number, text: string): string =>
  `http-request return status ${status} content-type text/plain string "${text}\\n"`;

const fixedPart = (address: string): string => `global
  user haproxy
  group haproxy
  stats socket ${WORKER_SOCKET} mode 600 level admin
  maxconn 2000                  # else it follows the limit of open files, and so does memory
  nbthread 1
  httpclient.ssl.verify none    # that client is not used, and loading its CA bundle doubles the time of a reload
  tune.ssl.cachesize 1000       # the default takes 4 MB
  hard-stop-after 24h           # each reload leaves a process until its last WebSocket ends

defaults
  mode http
  balance roundrobin
  timeout connect 500ms         # what a request loses at a dead node until the check notices
  timeout client 60s
  timeout http-request 10s
  timeout http-keep-alive 8s    # after a reload an idle connection has the old servers, which drain for 10 s
  timeout server 20m
  timeout tunnel 1h
  retries 8                     # 3 are too few with four of five processes dead
  option redispatch 1           # every retry goes to another process
  retry-on conn-failure empty-response
  option http-server-close      # no pooled connection to a dead node; a failed connect can be repeated even for POST
  option srvtcpka               # ends requests that were under way when the node died
  srvtcpka-idle 3s
  srvtcpka-intvl 1s
  srvtcpka-cnt 3
  option idle-close-on-response # a reload does not cut idle connections

# Other nodes may read this node's registry. Only the node itself writes to it.
listen images
  bind ${address}:${PORTS.images}
  http-request deny unless METH_GET
  server own ${OWN_REGISTRY.host}:${OWN_REGISTRY.port}

# Docker's pulls and pushes. What it downloads for a build has another User-Agent, which a Dockerfile can't set.
listen docker
  bind 127.0.0.1:${PORTS.registry}
  http-request deny unless { req.fhdr(user-agent) -m beg docker/ }
  server own ${OWN_REGISTRY.host}:${OWN_REGISTRY.port}

backend unknown
  ${reply(200, 'OK')} if { path_beg ${HEALTH_PATH} }
  ${reply(404, 'No app has this address.')}

frontend apps
  bind :${PORTS.router}
  bind :${PORTS.https} ssl strict-sni crt-list ${CERTIFICATE_LIST}
  http-request set-var(txn.host) req.hdr(host),host_only,rtrim(.)
  ${reply(421, 'This connection is for another address.')} if { ssl_fc } !{ ssl_fc_sni,lower,strcmp(txn.host) eq 0 }
  http-request del-header Forwarded
  http-request set-header X-Forwarded-For %[src]
  http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]
  http-request set-header X-Forwarded-Host %[req.hdr(host)]
  http-request set-header X-Forwarded-Port %[dst_port]
  http-request set-header X-Forwarded-Port %[req.hdr(host),port_only] if { req.hdr(host),port_only gt 0 }
  default_backend unknown`;

const seconds = (time: number): number => Math.floor(time / 1_000);

/** 308 keeps the method. It is not cached, so that HTTPS can be turned off. The extension knows it by `x-redirect-by`. */
const tlsPart = ({ thumbprint, certificates }: Tls): string[] => [
  `  http-request return status 200 content-type text/plain lf-string "%[path,field(-1,/)].${thumbprint}" if { path_reg ^${CHALLENGE_PATH.replace('.', '[.]')}[-_a-zA-Z0-9]+$ }`,
  `  acl plain path_beg ${CHALLENGE_PATH} ${HEALTH_PATH}/`,
  `  acl plain path ${HEALTH_PATH}`,
  ...certificates.map(
    ({ host, redirectFrom, expiresAt }) =>
      `  http-request return status 308 hdr location "https://${host}%[pathq]" hdr cache-control no-store hdr x-redirect-by deis if !{ ssl_fc } { var(txn.host) -m str ${host} } !plain { date ${seconds(redirectFrom)}:${seconds(expiresAt)} }`,
  ),
];

export const certificateList = ({ tls }: Routing): string =>
  (tls?.certificates ?? []).map(({ file, host }) => `${file} ${host}\n`).join('');

/** A configuration that `haproxy -c` accepts if a router can load this certificate. */
export const certificateCheck = (file: string): string => `global
  maxconn 10
  httpclient.ssl.verify none
frontend check
  timeout client 1s
  bind :${PORTS.https} ssl crt ${file}
`;

/** Names, hosts and ids have passed the protocol's schemas, which allow no character with a meaning here. */
export function haproxyConfig(address: string, { domain, routes, tls }: Routing): string {
  return [
    fixedPart(address),
    ...(domain === undefined ? [`  ${reply(503, 'This node has not joined.')} if { path ${JOINED_PATH} }`] : []),
    ...(tls === undefined ? [] : tlsPart(tls)),
    ...routes.flatMap(({ app, hosts }) =>
      hosts.map((host) => `  use_backend ${backendName(app)} if { var(txn.host) -m str ${host} }`),
    ),
    // For a tunnel to the routers, while the cluster's domain has no address.
    ...routes.map(({ app }) => `  use_backend ${backendName(app)} if { var(txn.host) -m str ${app}.localhost }`),
    ...routes.flatMap(({ app, servers }) => [
      '',
      `backend ${backendName(app)}`,
      '  http-request disable-l7-retry unless METH_GET',
      `  ${reply(503, 'The app has no running process.')} if { nbsrv(${backendName(app)}) eq 0 }`,
      ...servers.map((server) => `  server ${server.id} ${serverSettings(server)}`),
    ]),
    '',
  ].join('\n');
}
