import { HEALTH_CHECK_PATH } from '../../../core/model/routers';

/** Below its health check, a router answers with 200 for names that it doesn't know. An app has no such page. */
const UNKNOWN_APP_PATH = `${HEALTH_CHECK_PATH}/app`;

/** Whether a 404 is from the app. Routers answer with 404 too for names that they don't know. */
export async function isKnownToRouter(ask: (path: string) => Promise<number | undefined>): Promise<boolean> {
  const status = await ask(UNKNOWN_APP_PATH);
  return status !== undefined && status !== 200;
}
