/** A container can reach nothing on its node but the router, so the router passes the question of a health check on to the agent. */
import { HOLD_PATH } from '../../protocol/router';
import { RUN_FOLDER } from '../system/files';

export const HOLD_SOCKET = `${RUN_FOLDER}/holds.sock`;

/** It must come first: HAProxy reads no further rule after one that names a backend which does not exist. */
export const CHOOSE_HOLDS = `  use_backend holds if inside !{ var(txn.app) -m found } { path_beg ${HOLD_PATH} }`;

/** It tries only once, so that no process waits for an agent that is down. */
export const HOLDS_BACKEND = `backend holds
  retries 0
  option http-server-close
  timeout queue 5s
  server agent ${HOLD_SOCKET} maxconn 50`;
