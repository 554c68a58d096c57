/** HAProxy's configuration for the proxies in front of a local cluster. */
import { MAX_CONNECTIONS } from '../../core/defaults/router';
import { BUFFER_SIZE, countersTable, shareRules } from '../../adapters/net/haproxyLimits';
import { FORWARDED_BY_FRONT } from '../../core/model/apps/https';
import { HTTP_PORT } from '../../core/model/network';
import { JOINED_PATH } from '../../core/model/cluster/router';
import { MAX_NODES } from './addresses';

/** Every node has this name in the cluster's network. Docker resolves it to those that run. */
export const NODES_NAME = 'nodes.invalid';

export const FRONT_PORT = 8080;

/** The routers decide when long requests and WebSockets time out. A connection to an app passes two listeners. */
const COMMON = `global
  maxconn ${2 * MAX_CONNECTIONS}
  no strict-limits
  ${BUFFER_SIZE}
  nbthread 1
  tune.ssl.default-dh-param 2048  # with the default, the first connection to each name fails
resolvers docker
  nameserver docker 127.0.0.11:53
  accepted_payload_size 8192
  hold nx 1s
  hold other 1s
  hold refused 1s
  hold timeout 5s
defaults
  maxconn ${MAX_CONNECTIONS}
  timeout connect 500ms
  timeout client 1d
  timeout server 1d
  retries 8
`;

const nodesAt = (port: number): string => `option redispatch 1
  server-template node ${MAX_NODES} ${NODES_NAME}:${port} resolvers docker resolve-prefer ipv4 init-addr none`;

/** An app's redirect to HTTPS keeps the port, so one port serves both. TLS begins with the byte 0x16. */
const SHARED_PORT = `listen port
  bind :${FRONT_PORT}
  mode tcp
  tcp-request inspect-delay 1d
  tcp-request content accept if { req.len gt 0 }
  use-server https if { req.payload(0,1) -m bin 16 }
  server https abns@https weight 0
  server http abns@http`;

/**
 * TLS ends here, so that requests over both protocols are retried alike. `certificates.sh` makes the two files.
 * A new node would answer 404 for every app until it has joined.
 */
export const APPS_CONFIG = `${COMMON}${SHARED_PORT}
listen front
  bind abns@http
  bind abns@https ssl alpn http/1.1 crt site.pem generate-certificates ca-sign-file authority.pem
  mode http
  option httpchk GET ${JOINED_PATH}
  http-check expect ! status 503
  option abortonclose
  option http-no-delay
${shareRules('req.hdr(host),host_only')}
  http-request del-header Forwarded
  http-request set-header Forwarded ${FORWARDED_BY_FRONT} if { ssl_fc }
  retry-on conn-failure empty-response
  http-request disable-l7-retry unless METH_GET
  ${nodesAt(HTTP_PORT)} check inter 1s fall 2 rise 1
${countersTable('expire 1h')}
`;

/** No checks: each would start a process of sshd. Pushes go to the first node that answers, so they find their build cache. */
export const gitConfig = (port: number): string => `${COMMON}listen front
  bind :${FRONT_PORT}
  mode tcp
  balance first
  ${nodesAt(port)}
`;
