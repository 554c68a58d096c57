import { findText } from '../../../core/deploy/project/facts/code';
import { inFolder, type App } from './app';

/** The attribute has the same name in every language. It is always on, or on in production. */
const SECURE = /cookie(?:[^;]{0,300}?\b|_)secure["'\] ]{0,3}[:=]\s{0,20}(?:true\b|not debug|[^\n,;]{0,60}prod)/i;

/** The file and line at which the code asks for a cookie that needs HTTPS. */
export function findSecureCookie(app: App): string | undefined {
  const [found] = findText(app.needs.code, /\.(?:[cm]?[jt]s|py|go)$/, SECURE);
  return found && inFolder(app, found.place);
}
