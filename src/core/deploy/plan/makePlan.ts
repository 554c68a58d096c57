/** Makes the plan from what the folder says, what the cluster has and what the user has changed. It does no I/O. */
import { APP_NAME_LENGTH } from '../../model/appRules';
import { internalNameProblem } from '../../model/appSettings';
import { variableOf } from '../../model/databaseNames';
import { joinNames } from '../../model/format';
import { internalHost } from '../../model/names';
import { REDIS_VARIABLE } from '../../model/redis';
import type { DeploySource } from '../../ports/apps';
import { readPorts } from '../exposedPorts';
import type { App } from './app';
import { uses, type Facts, isForeignWithVolume } from './parts';
import type { Line, Note, Plan, Situation } from './plan';
import { findProcesses, toName } from './processes';
import { addProcesses } from './processLines';
import { addStorage, addStores, findOwnServer, noteOthers } from './storeLines';
import { addValues } from './valueLines';
import { COMMON_VALUES, hostOf, isAbout, sampleOf } from './valueRules';
import { merge, type Destination } from './values';

function sourceOf({ build, services, port }: App): DeploySource | undefined {
  if (build === undefined)
    return { kind: 'image', image: services[0]?.image ?? '', ...(port !== undefined && { port }) };
  const { folder, dockerfile = 'Dockerfile', stage, problem } = build;
  // A later question about the port would look at the last stage.
  const known = port ?? (stage === undefined ? undefined : readPorts(build.text, true).port);
  if (problem !== undefined) return undefined;
  return {
    kind: 'docker',
    folder,
    ...(dockerfile !== 'Dockerfile' && { dockerfile }),
    ...(stage !== undefined && { stage }),
    ...(known !== undefined && { port: known }),
  };
}

/** Returns whether the app is chosen. */
function addApp(app: App, apps: readonly App[], { existing }: Situation): boolean {
  const { name, build, services, web, found } = app;
  const isMain = app === apps[0];
  const [service] = [web ?? [], services].flat();
  const draft = build?.drafts.find(({ kind }) => kind === app.edit('dockerfile').text) ?? build?.drafts[0];
  const source = service?.source ?? build?.dockerfile ?? (draft === undefined ? '' : app.inFolder(draft.source));
  // A plan sets the internal name last, so another app without one has only been created.
  const isDone = found !== undefined && (isMain || found.settings.internalName !== null);
  const isPrivate = app.edit('app').isPrivate ?? (isDone ? found.settings.isPrivate : !isMain);
  const wanted = apps.length > 1 ? service?.hosts[0] : undefined;
  const owner = [...existing].find(([other, { settings }]) => other !== name && settings.internalName === wanted)?.[0];
  const isFree = wanted !== undefined && owner === undefined && internalNameProblem(wanted) === undefined;
  // Its internal name also shows that an app is part of this folder.
  const internalName = isFree ? wanted : isMain ? undefined : name;
  if (!isMain && found?.isReleased === true && ![wanted, name].includes(found.settings.internalName ?? '')) {
    app.refuse(
      `The service ${service?.name ?? ''} would replace the app ${name}. Choose another name for this app.`,
      source,
    );
    return false;
  }
  if (build?.problem !== undefined)
    app.refuse(
      `${build.place || 'The folder'} has no Dockerfile, and none can be written for it. ${build.problem}`,
      '',
    );
  if (
    /^FROM \S{0,100}php:\S{0,40}fpm/im.test(build?.text ?? '') &&
    !/nginx|apache|caddy|supervisor/i.test(build?.text ?? '')
  )
    app.refuse('The image runs PHP-FPM, but the routers speak only HTTP. Use an image with a web server.', source);
  const from = build === undefined ? `the image ${service?.image ?? ''}` : describeBuildSource(build);
  const { copiedFiles } = app.needs;
  const isChosen = isMain || isDone || (build !== undefined && app.isDoubtful !== true && !isForeignWithVolume(app));
  const text = [
    `${isPrivate ? 'Private app' : 'App'} ${name}, from ${from}${isPrivate && web !== undefined && isFree ? `, at http://${wanted}` : ''}`,
    owner !== undefined &&
      `Warning: code that calls http://${wanted ?? ''} reaches the app ${owner} and its data. Values follow, but code has to use ${internalHost(name)}`,
    isPrivate &&
      (web?.isRouted === true || web?.ports.some(({ published }) => published !== '') === true) &&
      'Browsers reach it only if you make it public',
    !isChosen && 'It is only offered. Without it, calls to it fail',
    copiedFiles.length > 0 &&
      `The build gets ${joinNames(copiedFiles)} with every secret in it, unless you add it to .dockerignore`,
  ];
  const step = {
    kind: 'app',
    deploys: sourceOf(app),
    port: app.port,
    place: build?.place ?? '',
    isPrivate,
    internalName,
    exists: found !== undefined,
    hasTakenName: owner !== undefined,
    copiedFiles,
  } as const;
  if (!app.add('app', step, text.filter(Boolean).join('. '), source, { isDone, isChosen })) return false;
  for (const note of app.needs.ask('edits').flatMap(({ value }) => value))
    app.refuse(note.text, app.inFolder(note.source));
  if (build !== undefined && draft !== undefined) {
    const files = draft.dockerignore === undefined ? 'a Dockerfile' : 'a Dockerfile and a .dockerignore';
    const drafts = [draft, ...build.drafts.filter((other) => other !== draft)] as const;
    app.add(
      'dockerfile',
      { kind: 'dockerfile', folder: build.folder, drafts },
      `Write ${files} for ${draft.kind}`,
      app.inFolder(draft.source),
    );
  }
  return true;
}

function describeBuildSource({ place, dockerfile, stage }: NonNullable<App['build']>): string {
  if (dockerfile === undefined) return place === '' ? 'this folder' : `the folder ${place}`;
  return `${place}${dockerfile}${stage === undefined ? '' : `, stage ${stage}`}`;
}

/** A router passes every request for an app to its web port. */
function refuseOtherPorts(app: App, apps: readonly App[]): void {
  for (const variable of app.all) {
    const host = hostOf(variable) ?? '';
    const port = /^\w+:\/\/[^/]{1,300}:(\d+)(?:$|\/)/.exec(sampleOf(variable))?.[1];
    const { web } = apps.find(({ services }) => services.some(({ hosts }) => hosts.includes(host))) ?? { web: null };
    const isOther = port !== undefined && web?.ports.length !== 0 && web?.ports[0]?.target !== Number(port);
    if (web !== null && (web?.hosts.includes(host) !== true || isOther))
      app.refuse(
        `${variable.name} of ${app.name} points to a worker or to a second port, but only the web port of an app can be reached.`,
        variable.source,
      );
  }
}

/** Another app that can't work is not chosen, so that it does not keep the folder's own app from being deployed. */
export function makePlan(facts: Facts, situation: Situation): Plan {
  const refused = new Set<string>();
  const plan = draftPlan(facts, situation, refused);
  const isNew = (id: string): boolean => plan.lines.some((line) => line.id === id && !line.isDone);
  const off = [...refused]
    .filter((id) => id !== '/app' && isNew(id))
    .map((id) => [id, { isChosen: false, ...situation.edits?.get(id) }] as const);
  if (off.length === 0) return plan;
  return {
    ...draftPlan(facts, { ...situation, edits: new Map([...(situation.edits ?? []), ...off]) }, refused),
    refusals: plan.refusals,
  };
}

/** `refused` gets the ids of the apps that have a refusal. */
function draftPlan(facts: Facts, situation: Situation, refused: Set<string>): Plan {
  const { app: main, existing, edits } = situation;
  const lines: Line[] = [];
  const notes = { leftOut: [...facts.leftOut], refusals: [...facts.refusals] };
  const services = facts.parts.flatMap((part) => part.services);
  const all = facts.parts.map((part, index): App => {
    const isCalled = index === 0 || part.services.some((service) => uses(services, service));
    const processes = findProcesses(part, services, isCalled);
    const key =
      index === 0 ? '' : toName((processes.web ?? part.services[0])?.name ?? '', APP_NAME_LENGTH / 2) || `${index}`;
    const name = index === 0 ? main : `${toName(main, APP_NAME_LENGTH - key.length - 1)}-${key}`;
    const inFolder = (file: string): string => (part.build?.place ?? '') + file;
    const edit = (id: string) => edits?.get(`${key}/${id}`) ?? {};
    return {
      ...part,
      ...processes,
      name,
      found: existing.get(name),
      edit,
      inFolder,
      all: merge([
        ...processes.variables,
        ...part.needs.variables.map((each) => ({ ...each, source: inFolder(each.source) })),
      ]),
      allHosts: [...services, ...facts.others].flatMap(({ hosts }) => hosts),
      add(id, step, text, source, { isDone = false, isChosen: isProposed = true } = {}) {
        const isChosen = edit(id).isChosen ?? isProposed;
        lines.push({ ...step, id: `${key}/${id}`, app: name, text, source, isChosen, isDone });
        return isChosen;
      },
      leaveOut: (text, source, subjects) => void notes.leftOut.push({ text, source, ...(subjects && { subjects }) }),
      refuse(text, source) {
        notes.refusals.push({ text, source });
        refused.add(`${key}/app`);
      },
    };
  });
  const apps = all.filter((app) => addApp(app, all, situation));
  const withDatabase = addStores('database', apps, facts);
  const withRedis = addStores('redis', apps, facts);
  const hosts = new Map<string, Destination>();
  for (const { role, hosts: names } of facts.others)
    for (const host of names) hosts.set(host, role === 'postgres' ? 'database' : role === 'redis' ? role : 'gone');
  for (const app of all)
    for (const host of app.services.flatMap((service) => service.hosts))
      hosts.set(host, apps.includes(app) ? { app: app.name } : 'gone');
  const localPorts = new Map(
    apps.toReversed().flatMap(({ web, name, all: variables, build }) => {
      const own =
        sampleOf(variables.find((each) => each.name === 'PORT') ?? { name }) ||
        String(readPorts(build?.text ?? '', true).port);
      const isPrivate = lines.some((line) => line.kind === 'app' && line.app === name && line.isPrivate);
      return (web?.ports.map(({ published }) => published) ?? [own])
        .filter(Boolean)
        .map((port) => [port, { app: name, isPrivate }] as const);
    }),
  );
  for (const app of apps) {
    const { ask, leftOut } = app.needs;
    const hasDatabase = withDatabase.has(app);
    const hasRedis = withRedis.has(app);
    notes.leftOut.push(...app.leftOut);
    for (const note of [...leftOut, ...ask('advice').flatMap(({ value }) => value)])
      app.leaveOut(note.text, app.inFolder(note.source), note.subjects);
    addStorage(app, hasDatabase, situation);
    addProcesses(app, hasDatabase);
    refuseOtherPorts(app, apps);
    const databases = hasDatabase ? ['', ...(ask('furtherDatabases')[0]?.value ?? [])].map(variableOf) : [];
    const hasData = hasDatabase
      ? app.found?.hasDatabase === true || situation.keptData?.includes(app.name) === true
      : app.found?.configNames.includes(variableOf('')) === true ||
        findOwnServer(app, (name, text) => isAbout('database', name, text)) !== undefined;
    const around = {
      app: app.name,
      hosts,
      localPorts,
      sendsOwn: app.edit('own').isChosen === true,
      stores: [...(hasDatabase ? (['database'] as const) : []), ...(hasRedis ? (['redis'] as const) : [])],
      provided: [...databases, ...(hasRedis ? [REDIS_VARIABLE] : [])],
      internalHosts: apps.length > 1 ? [internalHost(app.name), ...(app.web?.hosts.slice(0, 1) ?? [])] : [],
      meanings: new Map(
        [COMMON_VALUES, ...ask('values').map(({ value }) => value)].flatMap((each) => Object.entries(each)),
      ),
    };
    addValues(app, around, hasData);
  }
  noteOthers(facts, apps, notes);
  const once = (given: readonly Note[]): Note[] => [
    ...new Map(given.map((note) => [note.text + note.source, note])).values(),
  ];
  const order = all.map(({ name }) => name);
  return {
    app: main,
    isReleased: existing.get(main)?.isReleased === true,
    lines: lines.sort((a, b) => order.indexOf(a.app) - order.indexOf(b.app)),
    leftOut: once(notes.leftOut),
    refusals: once(notes.refusals),
  };
}
