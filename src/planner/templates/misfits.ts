/** Says what a project that gets no Dockerfile is, and what to do. */
import { isPlain } from '../../core/deploy/project/facts/project';
import type { Misfit, PlainMisfit } from '../recipe/misfit';

const OWN_DOCKERFILE = 'Add a Dockerfile of your own.';

const PLAIN: Readonly<Record<PlainMisfit, string>> = {
  invalidManifest: 'It is a Node project whose package.json is not valid. Correct that file.',
  outsidePackages:
    'It is a package that depends on packages outside its folder. List them all in a workspace above it, or add a Dockerfile that copies them too.',
  unusualMemberFolder:
    'It is a member of a workspace that has a space or a special character in the name of a folder. Rename that folder, or add a Dockerfile.',
  devServerInProcfile:
    "It is an app whose Procfile starts a server that can't serve its build. Remove the web line, then deploy again.",
  workspaceRoot: "It is the root of a workspace. In the root's package.json, add a start script that runs one server.",
  library: 'It is a Node library or tool. Deploy an app that uses it.',
  noBuildScript: 'It is a site that has to be built. Add a build script to package.json.',
  noPythonServer:
    'It is a Python project in which no web server was found. Add a Procfile with a web line, or a Dockerfile.',
  siteWithProcfile: "It is a static site whose Procfile would replace the web server's command. Remove the web line.",
};

export function explainMisfit(found: Misfit): string {
  if (found.misfit === 'framework') return `It is ${found.what}. ${found.advice}`;
  if (found.misfit === 'noTemplate') return `It is ${found.what}. ${OWN_DOCKERFILE}`;
  if (found.misfit === 'noStartScript')
    return `It is ${found.what} without a command for production. In package.json, add a start script that runs its server.`;
  if (found.misfit === 'php')
    return `It is a PHP app${isPlain(found.file) ? ` (see ${found.file})` : ''}. ${OWN_DOCKERFILE}`;
  if (found.misfit === 'separateServer')
    return `It is a project with a separate server in ${found.folder}. To deploy both as one app, add a Dockerfile.`;
  if (found.misfit === 'unbuiltSite')
    return `It is the source of a ${found.generator} site. Build it into ${found.output}, then deploy again.`;
  return PLAIN[found.misfit];
}
