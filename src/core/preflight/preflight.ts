import { checkDnsRecords } from '../provision/dnsRecords/checkDnsRecords';
import type { ClusterSpec } from '../model/cluster/cluster';
import { ClusterError } from '../model/errors';
import { joinNames } from '../model/format';
import { nodeName } from '../model/cluster/names';
import { obstacle, warning, type Obstacle, type Verdict } from '../model/obstacles';
import type { OperationContext } from '../model/cluster/requests';
import type { Computer, Provider } from '../ports/provider';
import type { Platform } from '../ports/platform';
import { checkAccount, checkNames, describeTeam, evaluateLimit } from './accountRules';
import { checkImage, checkRegion, checkSize } from './placeRules';
import { evaluateReservedIps } from './reservedIpRules';
import { checkSpec } from './specRules';
import { takeSurvey, type Survey } from './survey';
import { evaluate, lacksToken } from './verdict';
import type { ServerCheck } from '../ports/servers';
import { checkServers } from '../servers/checkServers';

/** Local facts for the preflight. */
export interface Known {
  readonly platform: Pick<Platform, 'planning' | 'consensus' | 'ports'>;
  /** Names of the nodes in this computer's journals. The token may not show their machines. */
  readonly existingNames?: readonly string[];
}

export interface Preflight {
  /** Absent for nodes on this computer, which has no account and no catalogue. */
  readonly survey?: Survey;
  readonly servers?: ServerCheck;
  readonly verdicts: readonly Verdict[];
  /** Problems first, then warnings, without duplicates. */
  readonly obstacles: readonly Obstacle[];
}

/** Checks everything in parallel, by default within ten seconds. Changes nothing in the account. */
export async function runPreflight(
  provider: Provider,
  spec: ClusterSpec,
  known: Known,
  context: OperationContext,
  surveyMs?: number,
): Promise<Preflight> {
  if (provider.servers !== undefined) {
    context.report('Checking the servers');
    const servers = await checkServers(provider, known.platform.planning, spec, context.signal);
    const verdict: Verdict = { subject: 'Servers', name: '', state: 'available', obstacles: servers.obstacles };
    return { servers, ...conclude([verdict, evaluateNames({ value: [] }, spec, known)], spec, known) };
  }
  if (provider.computer === undefined) {
    return evaluateSurvey(await takeSurvey(provider, known.platform.planning, spec, context, surveyMs), spec, known);
  }
  const engine = await evaluateEngine(provider.computer, spec, context.signal);
  return conclude([engine, evaluateNames({ value: [] }, spec, known)], spec, known);
}

const SECOND_SURVEY_MS = 30_000;

/** A setup can't start without the account's answer, so a slow connection or a busy computer gets a second, longer try. */
export async function runPreflightForSetup(
  provider: Provider,
  spec: ClusterSpec,
  known: Known,
  context: OperationContext,
): Promise<Preflight> {
  const first = await runPreflight(provider, spec, known, context);
  const account = first.survey?.account;
  if (account === undefined || 'value' in account || account.failure.code !== 'timedOut') return first;
  return await runPreflight(provider, spec, known, context, SECOND_SURVEY_MS);
}

export function evaluateSurvey(survey: Survey, spec: ClusterSpec, known: Known): Preflight {
  const downloads = known.platform.planning.downloads?.evaluate(survey, spec) ?? [];
  return { survey, ...conclude([...evaluateCloud(survey, spec, known), ...downloads], spec, known) };
}

function conclude(verdicts: readonly Verdict[], spec: ClusterSpec, { platform }: Known): Preflight {
  const found = [
    ...verdicts.flatMap(({ obstacles }) => obstacles),
    ...checkSpec(spec, platform),
    ...warnUnchecked(verdicts),
  ];
  const unique = found.filter(({ message }, i) => found.findIndex((other) => other.message === message) === i);
  const obstacles = [...unique.filter(({ isWarning }) => !isWarning), ...unique.filter(({ isWarning }) => isWarning)];
  return { verdicts, obstacles };
}

async function evaluateEngine(computer: Computer, { instances }: ClusterSpec, signal: AbortSignal): Promise<Verdict> {
  const found = await computer.check(instances, signal).catch((error: unknown) => {
    if (signal.aborted || !ClusterError.is(error)) throw error;
    return { title: 'Docker', problem: error.message, warnings: [] };
  });
  return evaluate({ subject: 'Container engine', name: found.title }, { value: found.problem }, (problem) =>
    problem === undefined ? (found.warnings ?? []).map((text) => warning(text)) : [obstacle(problem)],
  );
}

const evaluateNames = (inAccount: Survey['machineNames'], spec: ClusterSpec, { existingNames = [] }: Known): Verdict =>
  evaluate(
    { subject: 'Names', name: `${nodeName(spec.prefix, 1)} to ${nodeName(spec.prefix, spec.instances)}` },
    inAccount,
    (names) => checkNames([...names, ...existingNames], spec),
  );

function evaluateCloud(survey: Survey, spec: ClusterSpec, known: Known): Verdict[] {
  const { planning, consensus } = known.platform;
  const { account, machineCount, machineNames, regions, sizes, image } = survey;
  const owner = evaluate(
    { subject: 'Team', name: 'value' in account ? describeTeam(account.value) : 'of the token' },
    account,
    (found) => checkAccount(found, 'value' in machineCount ? machineCount.value : 0, spec),
  );
  if (lacksToken(account)) return [owner];
  const size = 'value' in sizes ? sizes.value.find(({ slug }) => slug === spec.sizeSlug) : undefined;
  const availableBases = 'value' in survey.availableBases ? survey.availableBases.value : [];
  // An unknown region is reported by the region check only.
  const isRegion = !('value' in regions) || regions.value.some(({ slug }) => slug === spec.regionSlug);
  return [
    owner,
    evaluateLimit(survey, spec),
    ...(survey.reservedIps === undefined ? [] : [evaluateReservedIps(survey.reservedIps)]),
    evaluateNames(machineNames, spec, known),
    evaluate({ subject: 'Region', name: spec.regionSlug }, regions, (all) => checkRegion(all, spec, size)),
    evaluate({ subject: 'Size', name: spec.sizeSlug }, sizes, (all) => checkSize(all, spec, planning)),
    evaluate({ subject: 'Image', name: String(spec.image) }, image, (found) =>
      checkImage(found === undefined || isRegion ? found : { ...found, regionSlugs: [] }, spec, planning, {
        size,
        availableBases,
      }),
    ),
    ...(spec.bootstrap === 'discovery'
      ? [evaluate({ subject: 'Discovery service', name: `of ${consensus}` }, survey.discovery, () => [])]
      : []),
    ...(survey.dnsRecords !== undefined && spec.dnsZone !== undefined && spec.installPlatform
      ? [
          evaluate({ subject: 'DNS name', name: spec.domain ?? '' }, survey.dnsRecords, (all) =>
            checkDnsRecords(all, spec),
          ),
        ]
      : []),
  ];
}

/** One warning for each reason why something could not be checked. */
function warnUnchecked(verdicts: readonly Verdict[]): Obstacle[] {
  const unknown = verdicts.filter(({ state }) => state === 'unknown');
  const reasons = new Set(unknown.map(({ detail = 'no answer' }) => detail));
  return [...reasons].map((reason) => {
    const items = unknown
      .filter(({ detail = 'no answer' }) => detail === reason)
      .map(({ subject, name }) => `${subject.toLowerCase()} ${name}`);
    return warning(`Not checked (${reason}): ${joinNames(items)}.`);
  });
}
