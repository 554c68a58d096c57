/** Chooses the folder's own app among the candidates, and its API if it has only the front end. */
import { rulesOfProxy } from '../read/proxies';
import { folderOfPart, isMountedCode, listCandidates, type Candidate } from './candidates';
import { withoutDevServer } from './devServer';
import { findLink, type Link } from './link';
import { hostsOf, uses, type Layout, type Part } from './parts';
import type { Note } from '../../../core/deploy/project/frameworks/framework';
import { describeUnbuilt } from './builds';

interface Choice {
  readonly main: Candidate;
  readonly api?: Candidate | undefined;
}

export interface Arrangement extends Layout {
  /** What the user has to choose from, the likeliest first. */
  readonly options?: readonly (readonly string[])[] | undefined;
  /** Present if the first part has a front end, and the second its API. */
  readonly link?: Link;
}

const namesOf = ({ main, api }: Choice): string[] => (api === undefined ? [main.name] : [main.name, api.name]);
const canBuild = ({ part }: Candidate): boolean => part.build?.problem === undefined;

/** A server that can't be built still counts as an API, so that its front end does not go live without a word. */
function listChoices(candidates: readonly Candidate[]): Choice[] {
  const frontEnds = candidates.filter((each) => each.side === 'frontEnd' && canBuild(each));
  const servers = candidates
    .filter(({ side }) => side === 'server')
    .sort((a, b) => Number(canBuild(b)) - Number(canBuild(a)));
  if (frontEnds.length === 0) return servers.filter(canBuild).map((main) => ({ main }));
  return frontEnds.flatMap((main): Choice[] =>
    servers.length === 0 ? [{ main }] : servers.map((api) => ({ main, api })),
  );
}

/** Marks the apps to which a proxy sends requests, and the names by which they are called. */
function withCallers(layout: Layout): Layout {
  const proxies = layout.others.filter(({ role }) => role === 'proxy');
  const inProxies = new Set(proxies.flatMap(({ proxyFiles = [] }) => proxyFiles.join().split(/[^\w-]+/)));
  const routes = layout.folders.read.map((folder) => folder.routes);
  const rules = [
    ...layout.parts.flatMap(({ services }) => services.flatMap(rulesOfProxy)),
    ...routes.flatMap((each) => each.proxies),
  ];
  const called = [
    ...rules.flatMap(({ host }) => host ?? []),
    ...routes.flatMap(({ calledHosts }) => [...calledHosts.keys()]),
  ];
  const mark = (part: Part): Part => {
    const calledAs = called.find((host) => hostsOf(part).includes(host));
    const isBehindProxy = part.services.some((each) => uses(proxies, each) || inProxies.has(each.name));
    return { ...part, calledAs, isCalled: part.isCalled === true || isBehindProxy || calledAs !== undefined };
  };
  const [main, ...rest] = layout.parts;
  return { ...layout, parts: [mark(main), ...rest.map(mark)] };
}

function nameOtherFolders(layout: Layout, parts: readonly Part[], { main, api }: Choice): Note[] {
  if ([main, api].every((each) => each === undefined || each.part.services.length > 0)) return [];
  const deployed = [main.folder, api?.folder, ...parts.map((part) => folderOfPart(part, layout.folders.read))];
  const built = [main, api].flatMap((each) => [...(each?.frontEnds ?? []), ...(each?.part.needs.siblings ?? [])]);
  return layout.folders.projects
    .filter((name) => !deployed.some((folder) => folder?.name === name) && !built.includes(name))
    .map((name) => ({
      source: `${name}/`,
      text: `The folder ${name}/. If it has an app that you need, right-click it and choose Deploy App`,
    }));
}

const refuseUnbuilt = (candidates: readonly Candidate[]): Note[] =>
  candidates.flatMap(({ part: { build } }) =>
    build?.problem !== undefined ? { source: '', text: describeUnbuilt(build) } : [],
  );

/** The image of a subfolder has nothing of the folders beside it. */
function refuseFilesOutside({ folders }: Layout, { main: { folder, part, frontEnds = [] }, api }: Choice): Note[] {
  if (folder === undefined || api !== undefined || frontEnds.length + part.services.length > 0) return [];
  return [...folder.routes.servedFolders]
    .filter(
      ([name]) =>
        folders.read[0]?.outline.names.has(name) === true &&
        !folder.outline.names.has(name) &&
        !folder.name.startsWith(name),
    )
    .map(([name, file]) => ({
      source: `${folder.name}/${file}`,
      text: `The server reads files of ${name}/, but its image has only its own folder. Move them into the server's folder, or add a Dockerfile to the folder that contains both.`,
    }));
}

function applyChoice(layout: Layout, choice: Choice): Arrangement {
  const { main, api } = choice;
  const isReplaced = (part: Part, index: number): boolean =>
    (index === 0 && part.services.every(({ build }) => build === undefined)) ||
    [main, api].some(
      (each) => each?.part === part || (part.isUncertain === true && each?.part.build?.place === part.build?.place),
    );
  const mounted = main.part.services.length === 0 ? layout.parts.filter(isMountedCode) : [];
  const rest = layout.parts.filter((part, index) => !isReplaced(part, index) && !mounted.includes(part));
  const dropped = mounted.flatMap(({ services }) => services.map((each) => ({ ...each, role: 'tool' as const })));
  const common = {
    ...layout,
    others: [...layout.others, ...dropped],
    leftOut: [...layout.leftOut, ...nameOtherFolders(layout, rest, choice)],
  };
  if (api === undefined) return { ...common, parts: [main.part, ...rest] };
  const built = withoutDevServer(main);
  const link = findLink({ ...main, part: built }, api, layout);
  const hasOwnAddress = link.way === 'address' && link.caveat === undefined;
  const frontEnd = { ...built, isStatic: link.isStatic };
  return { ...common, link, parts: [frontEnd, { ...api.part, isApi: true, isCalled: true, hasOwnAddress }, ...rest] };
}

export function arrange(layout: Layout, subfolders?: readonly string[]): Arrangement {
  const candidates = listCandidates(layout);
  const choices = listChoices(candidates);
  const picked = choices.find((each) => namesOf(each).join() === subfolders?.join());
  const choice = picked ?? choices[0];
  if (choice === undefined) {
    const unbuilt = refuseUnbuilt(candidates.filter(({ part }) => part.services.length === 0));
    const asWritten = { ...layout, refusals: [...layout.refusals, ...unbuilt], explainsBuild: unbuilt.length > 0 };
    return layout.parts.length === 1 ? asWritten : withCallers(asWritten);
  }
  const options = picked === undefined && choices.length > 1 ? choices.map(namesOf) : undefined;
  const lostFrontEnds = candidates.filter(({ side }) => side === 'frontEnd' && choice.main.side === 'server');
  const refusals = [...layout.refusals, ...refuseUnbuilt(lostFrontEnds), ...refuseFilesOutside(layout, choice)];
  const arranged = applyChoice(layout, choice);
  return { ...arranged, ...withCallers(arranged), options, refusals };
}
