/** How HAProxy tells which app calls an internal name, and refuses those that may not. `callers.ts` describes what it reads. */
import { INTERNAL_ROUTER } from '../../protocol/router';
import { CALLERS_FOLDER } from '../docker/containers';
import { RUN_FOLDER } from '../system/files';
import { ALL_ENTERED } from './callers';
import { CALL_SIGN } from './calls';
import { PROCESS_MAP } from './processMap';
import { REFUSALS } from './refusals';
import type { Routing } from './routes';

export const CALLER_SCRIPT_FILE = `${RUN_FOLDER}/callers.lua`;

/** The callers that are no app. No app is spelled so. */
const CALLER = { owner: '@owner', build: '@build', unknown: '@unknown' } as const;

/** Both files are in memory. A table of HAProxy would need the agent, and could lose an entry in a reload. */
export const CALLER_SCRIPT = `local function read(name)
  local file = io.open(name)
  if not file then return nil end
  local text = file:read('a')
  file:close()
  return text
end

core.register_fetches('caller', function(txn)
  local kind, app = (read('${CALLERS_FOLDER}/' .. txn.f:src()) or ''):match('^(%l+) ([%l%d-]*)')
  if kind == 'owner' then return '${CALLER.owner}' end
  if kind == 'build' then return '${CALLER.build}' end
  if app and app ~= '' then return app end
  return (kind or read('${ALL_ENTERED}')) and '${CALLER.unknown}' or '${CALLER.owner}'
end)

core.register_converters('cause', function(caller)
  if caller == '${CALLER.build}' then return 'A build can call no internal address. Make the call in the release command or when the app starts.' end
  if caller == '${CALLER.unknown}' then return 'The router does not know to which app this container belongs.' end
  return caller .. ' belongs to another site. The owner can add it to Allowed callers in the App Settings of the app that it calls.'
end)
`;

const CALL = `var(sess.caller),concat(${CALL_SIGN},txn.app)`;
const REFUSED = `inside { dst ${INTERNAL_ROUTER.forApps} } { var(txn.app) -m found } !owner !{ ${CALL},map(${PROCESS_MAP}) -m found }`;
const ASK = '  http-request set-var(sess.caller) lua.caller if';
const IS_NEW = '!{ var(sess.caller) -m found }';

/** For the public frontend, before any path chooses another app. A visitor's request meets only the first condition of each rule. */
export const CALLER_RULES = `${ASK} inside ${IS_NEW} { dst ${INTERNAL_ROUTER.forApps} }
  acl owner var(sess.caller) -m str ${CALLER.owner}
  http-request track-sc0 ${CALL} table ${REFUSALS} if ${REFUSED}
  http-request deny status 403 content-type text/plain lf-string "The call to %[var(txn.host)] was refused. %[var(sess.caller,${CALLER.unknown}),lua.cause]\\n" hdr cache-control no-store if ${REFUSED}`;

/** They precede the rules that read these headers. The networks of trusted proxies may include Docker's bridge, but an app is no proxy. */
export const distrustApps = ({ bridge }: Routing): string[] =>
  bridge === undefined
    ? []
    : [
        `${ASK} { src ${bridge} } ${IS_NEW}`,
        '  http-request del-header ^x-forwarded-(for|proto|host|port)$ -m reg if { var(sess.caller) -m found } !inside !owner',
      ];
