import { checkDnsRecords } from './checkDnsRecords';
import type { ClusterSpec } from '../model/cluster';
import type { Obstacle, OperationContext } from '../model/requests';
import type { Provider } from '../ports/provider';
import { nodeName } from '../model/names';
import { checkAccount, checkNames, describeTeam, evaluateLimit } from './accountRules';
import { checkImage } from '../../platforms/deis/setup/imageRules';
import { evaluateFiles, evaluateImages } from '../../platforms/deis/setup/outsideRules';
import { checkRegion, checkSize } from './placeRules';
import { checkSpec, warning } from './specRules';
import { takeSurvey, type Survey } from './survey';
import { evaluate, lacksToken, type Verdict } from './verdict';
import { joinNames } from '../model/joinNames';

/** Local facts for the preflight. */
export interface Known {
  /** Names of the nodes in this computer's journals. The token may not show their droplets. */
  readonly existingNames?: readonly string[];
}

export interface Preflight {
  readonly survey: Survey;
  readonly verdicts: readonly Verdict[];
  /** Problems first, then warnings, without duplicates. */
  readonly obstacles: readonly Obstacle[];
}

/** Checks everything in parallel, within ten seconds. Changes nothing in the account. */
export async function runPreflight(
  provider: Provider,
  spec: ClusterSpec,
  known: Known,
  context: OperationContext,
): Promise<Preflight> {
  return evaluateSurvey(await takeSurvey(provider, spec, context), spec, known);
}

export function evaluateSurvey(survey: Survey, spec: ClusterSpec, known: Known = {}): Preflight {
  const verdicts = [
    ...evaluateCloud(survey, spec, known),
    ...evaluateImages(survey, spec),
    ...evaluateFiles(survey, spec),
  ];
  const found = [...verdicts.flatMap(({ obstacles }) => obstacles), ...checkSpec(spec), ...warnUnchecked(verdicts)];
  const unique = found.filter(({ message }, i) => found.findIndex((other) => other.message === message) === i);
  const obstacles = [...unique.filter(({ isWarning }) => !isWarning), ...unique.filter(({ isWarning }) => isWarning)];
  return { survey, verdicts, obstacles };
}

function evaluateCloud(survey: Survey, spec: ClusterSpec, { existingNames = [] }: Known): Verdict[] {
  const { account, dropletNames, regions, sizes, image } = survey;
  const owner = evaluate(
    { subject: 'Team', name: 'value' in account ? describeTeam(account.value) : 'of the token' },
    account,
    checkAccount,
  );
  if (lacksToken(account)) return [owner];
  const size = 'value' in sizes ? sizes.value.find(({ slug }) => slug === spec.sizeSlug) : undefined;
  const availableBases = 'value' in survey.availableBases ? survey.availableBases.value : [];
  // An unknown region is reported by the region check only.
  const isRegion = !('value' in regions) || regions.value.some(({ slug }) => slug === spec.regionSlug);
  return [
    owner,
    evaluateLimit(survey, spec),
    evaluate(
      { subject: 'Names', name: `${nodeName(spec.prefix, 1)} to ${nodeName(spec.prefix, spec.instances)}` },
      dropletNames,
      (names) => checkNames([...names, ...existingNames], spec),
    ),
    evaluate({ subject: 'Region', name: spec.regionSlug }, regions, (all) => checkRegion(all, spec, size)),
    evaluate({ subject: 'Size', name: spec.sizeSlug }, sizes, (all) => checkSize(all, spec)),
    evaluate({ subject: 'Image', name: String(spec.image) }, image, (found) =>
      checkImage(found === undefined || isRegion ? found : { ...found, regionSlugs: [] }, spec, {
        size,
        availableBases,
      }),
    ),
    ...(spec.bootstrap === 'discovery'
      ? [evaluate({ subject: 'Discovery service', name: 'of etcd' }, survey.discovery, () => [])]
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
