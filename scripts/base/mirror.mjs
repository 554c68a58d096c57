/** Where this machine takes Debian's packages from, as its own apt is set up. */
import { execFileSync } from 'node:child_process';

const ask = (program, ...args) => execFileSync(program, args, { encoding: 'utf8' }).trim();

/** The address of Debian's main archive; undefined where apt has none, such as on Ubuntu: debootstrap has a default. */
export function debianMirror() {
  const targets = ask('apt-get', 'indextargets', '--format', '$(REPO_URI)', 'Created-By: Packages').split('\n');
  return targets.find((url) => /\/debian\/?$/.test(url));
}

/** debootstrap's wget and the tree's apt read these. */
export function proxySettings() {
  const proxy = /^PROXY='(.+)'$/.exec(ask('apt-config', 'shell', 'PROXY', 'Acquire::http::Proxy'))?.[1];
  return proxy === undefined ? {} : { http_proxy: proxy };
}
