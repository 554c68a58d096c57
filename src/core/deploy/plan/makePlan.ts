/** Makes the plan from what the folder says, what the cluster has and what the user has changed. It does no I/O. */
import { APP_NAME_LENGTH, FIRST_WEB_PROCESSES, MAX_PROCESSES } from '../../model/appRules';
import { internalNameProblem, splitCommand } from '../../model/appSettings';
import { variableOf } from '../../model/databaseNames';
import { internalHost } from '../../model/names';
import { REDIS_VARIABLE } from '../../model/redis';
import type { DeploySource } from '../../ports/apps';
import type { App } from './app';
import { addValues } from './valueLines';
import { uses, type Facts } from './parts';
import type { Line, Note, Plan, Situation } from './plan';
import { findProcesses, toName } from './processes';
import { addStorage, addStores, noteOthers } from './storeLines';
import { hostOf, isLocal, sampleOf } from './valueRules';
import type { Destination } from './values';
import type { Variable } from './variables';

/** Hides what a command may have of passwords. */
const shown = (command: string): string =>
  command
    .replaceAll(/export \w+=\S*; |\$ENTRYPOINT /g, '')
    .replaceAll(/(:\/\/)[^\s/]{1,200}@|((?:pass|secret|token|key|auth)[\w-]{0,30}[= ])[^\s-]\S*/gi, '$1$2***')
    .replace('$CMD', "the image's command");

function sourceOf({ build, services, port }: App): DeploySource | undefined {
  const known = port === undefined ? {} : { port };
  if (build === undefined) return { kind: 'image', image: services[0]?.image ?? '', ...known };
  const { folder, dockerfile = 'Dockerfile', problem } = build;
  return problem === undefined
    ? { kind: 'docker', folder, ...(dockerfile !== 'Dockerfile' && { dockerfile }), ...known }
    : undefined;
}

/** Whether a page of another app calls it from the browser, or no other app could. */
function isPublic(app: App, apps: readonly App[]): boolean {
  const others = apps.filter((other) => other !== app);
  const ports = app.web?.ports.map(({ published }) => published).filter(Boolean) ?? [];
  const isCalledLocally = (variable: Variable): boolean =>
    isLocal(hostOf(variable)) && ports.includes(/^https?:\/\/[^/:]+:(\d+)/.exec(sampleOf(variable))?.[1] ?? '');
  if (app.web?.isRouted === true || others.some(({ all }) => all.some(isCalledLocally))) return true;
  const isUsed = others.some(({ services }) => app.services.some((service) => uses(services, service)));
  return ports.length > 0 && !isUsed && app.build !== undefined;
}

/** Returns whether the app is chosen. */
function addApp(app: App, apps: readonly App[], { existing }: Situation): boolean {
  const { name, build, services, web, found } = app;
  const isMain = app === apps[0];
  const [service] = [web ?? [], services].flat();
  const source = service?.source ?? build?.dockerfile ?? '';
  // A plan sets both at once, so another app without an internal name has only been created.
  const current = isMain || found?.settings.internalName !== null ? found?.settings.isPrivate : undefined;
  const isPrivate = app.edit('app').isPrivate ?? current ?? (!isMain && !isPublic(app, apps));
  const wanted = apps.length > 1 ? service?.hosts[0] : undefined;
  const owner = [...existing].find(([other, { settings }]) => other !== name && settings.internalName === wanted)?.[0];
  const isFree = wanted !== undefined && owner === undefined && internalNameProblem(wanted) === undefined;
  // Its internal name also shows that an app is part of this folder.
  const internalName = isFree ? wanted : isMain ? undefined : name;
  if (owner !== undefined)
    app.leaveOut(
      `The name ${wanted ?? ''}, which leads to the app ${owner} on this cluster. Values follow, but code has to use ${internalHost(name)}`,
      source,
    );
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
  const from =
    build === undefined ? `the image ${service?.image ?? ''}` : build.place + (build.dockerfile ?? 'Dockerfile');
  const reached = isPrivate && web !== undefined && isFree ? `, at http://${wanted}` : '';
  const text = `${isPrivate ? 'Private app' : 'App'} ${name}, from ${from}${reached}`;
  const step = { kind: 'app', deploys: sourceOf(app), isPrivate, internalName } as const;
  const isChosen = app.add('app', step, text, source, {
    isDone: found !== undefined,
    isChosen: app.isDoubtful !== true,
  });
  const draft = build?.drafts.find(({ kind }) => kind === app.edit('dockerfile').text) ?? build?.drafts[0];
  if (isChosen && build !== undefined && draft !== undefined) {
    const files = draft.dockerignore === undefined ? 'a Dockerfile' : 'a Dockerfile and a .dockerignore';
    const drafts = [draft, ...build.drafts.filter((other) => other !== draft)] as const;
    app.add(
      'dockerfile',
      { kind: 'dockerfile', folder: build.folder, drafts },
      `Write ${files} for ${draft.kind}`,
      build.place,
    );
  }
  return isChosen;
}

function addProcesses(app: App, hasDatabase: boolean): void {
  const { needs, found, build } = app;
  const stored = new Map(found?.settings.commands.map(splitCommand));
  const isReleased = found?.isReleased === true;
  for (const { type, source, ...given } of app.types) {
    const edit = app.edit(`process/${type}`);
    const command = needs.procfile?.has(type) === true ? undefined : (edit.text ?? stored.get(type) ?? given.command);
    const usual = type === 'web' ? Math.max(given.count ?? 0, FIRST_WEB_PROCESSES) : (given.count ?? 1);
    const count = edit.number ?? Math.max(0, Math.min(usual, MAX_PROCESSES));
    const text = `${count} ${type} process${count === 1 ? '' : 'es'}${command === undefined ? '' : `: ${shown(command)}`}`;
    const isDone = isReleased && (command === undefined || stored.has(type));
    app.add(`process/${type}`, { kind: 'process', type, count, command }, text, source, { isDone });
  }
  const listed = needs.procfile?.get('release');
  const migration =
    hasDatabase && needs.migration ? { ...needs.migration, source: app.inFolder(needs.migration.source) } : undefined;
  const release = app.release ?? migration;
  const command = app.edit('release').text ?? stored.get('release') ?? release?.command;
  const describe = (text: string): string => `Release command: ${shown(text)}`;
  if (listed !== undefined)
    app.add('release', { kind: 'release', command: undefined }, describe(listed), app.inFolder('Procfile'), {
      isDone: isReleased,
    });
  else if (command !== undefined) {
    const isDone = stored.has('release');
    app.add('release', { kind: 'release', command }, describe(command), release?.source ?? '', {
      isDone,
      isChosen: isDone || release?.isSure !== false,
    });
  }
  const checked = /\b(?:localhost|127\.0\.0\.1|0\.0\.0\.0)[^/\s]*(\/[\w./-]*)(?![\0\w./-])/.exec(
    app.web?.healthcheck ?? '',
  )?.[1];
  const health =
    checked === undefined
      ? needs.health && { ...needs.health, source: app.inFolder(needs.health.source) }
      : { sign: checked, source: app.web?.source ?? '' };
  const current = found?.settings.healthCheck ?? 'image';
  if (health !== undefined && build?.text.includes('HEALTHCHECK') !== true) {
    const path = app.edit('health').text ?? (current === 'image' ? health.sign : current);
    app.add('health', { kind: 'health', path }, `Health check: ${path}`, health.source, {
      isDone: current !== 'image',
    });
  }
  if (needs.sticky !== undefined)
    app.add(
      'sticky',
      { kind: 'sticky' },
      `Sticky sessions, for ${needs.sticky.sign}`,
      app.inFolder(needs.sticky.source),
      { isDone: found?.settings.stickySessions === true },
    );
}

/** A router passes every request for an app to its web port. */
function refuseOtherPorts(app: App, apps: readonly App[]): void {
  for (const variable of app.all) {
    const [host = '', port] = [hostOf(variable), /^\w+:\/\/[^/]{1,300}:(\d+)(?:$|\/)/.exec(sampleOf(variable))?.[1]];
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
      ...{ ...part, ...processes, name, found: existing.get(name), edit, inFolder },
      all: [
        ...processes.variables,
        ...(part.needs.variables ?? []).map((each) => ({ ...each, source: inFolder(each.source) })),
      ],
      add(id, step, text, source, { isDone = false, isChosen: isProposed = true } = {}) {
        const isChosen = edit(id).isChosen ?? isProposed;
        lines.push({ ...step, id: `${key}/${id}`, app: name, text, source, isChosen, isDone });
        return isChosen;
      },
      leaveOut: (text, source) => void notes.leftOut.push({ text, source }),
      refuse(text, source) {
        notes.refusals.push({ text, source });
        refused.add(`${key}/app`);
      },
    };
  });
  const apps = all.filter((app) => addApp(app, all, situation));
  const [withDatabase, withRedis] = [addStores('postgres', apps, facts), addStores('redis', apps, facts)];
  const hosts = new Map<string, Destination>();
  for (const { role, hosts: names } of facts.others)
    for (const host of names) hosts.set(host, role === 'postgres' || role === 'redis' ? role : 'gone');
  for (const app of all)
    for (const host of app.services.flatMap((service) => service.hosts))
      hosts.set(host, apps.includes(app) ? { app: app.name } : 'gone');
  const localPorts = new Map(
    apps.flatMap(({ web, name }) => web?.ports.map(({ published }) => [published, name] as const) ?? []),
  );
  localPorts.delete('');
  for (const app of apps) {
    const [hasDatabase, hasRedis] = [withDatabase.has(app), withRedis.has(app)];
    notes.leftOut.push(
      ...app.leftOut,
      ...(app.needs.leftOut ?? []).map((note) => ({ ...note, source: app.inFolder(note.source) })),
    );
    addStorage(app, hasDatabase, situation);
    addProcesses(app, hasDatabase);
    refuseOtherPorts(app, apps);
    const databases = hasDatabase ? ['', ...(app.needs.furtherNames ?? [])].map(variableOf) : [];
    addValues(app, {
      ...{ app: app.name, hasDatabase, hasRedis, hosts, localPorts },
      ownWords: app.services
        .map(({ image }) => image)
        .join()
        .toUpperCase()
        .split(/\W+/),
      provided: [...databases, ...(hasRedis ? [REDIS_VARIABLE] : [])],
      internalHosts: apps.length > 1 ? [internalHost(app.name), ...(app.web?.hosts.slice(0, 1) ?? [])] : [],
    });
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
