import * as v from 'valibot';
import { parseReply } from '../../../core/parse/reply';
import type { AppImage } from './controllerApi';

const builds = v.object({
  results: v.array(
    v.object({
      uuid: v.string(),
      sha: v.nullish(v.string(), ''),
      dockerfile: v.nullish(v.string(), ''),
      procfile: v.fallback(v.record(v.string(), v.unknown()), {}),
    }),
  ),
});
const releases = v.object({ results: v.array(v.object({ version: v.number(), build: v.nullish(v.string()) })) });

/** Joins the controller's lists of builds and releases. */
export function parseBuilds(buildsText: string, releasesText: string): AppImage[] {
  const released = parseReply(releases, releasesText, "the controller's list of releases").results;
  return parseReply(builds, buildsText, "the controller's list of builds").results.map((build) => {
    // What a buildpack has built has no command of its own.
    const hasCommand = build.sha === '' || build.dockerfile !== '';
    return {
      types: [...Object.keys(build.procfile).filter((type) => type !== 'cmd'), ...(hasCommand ? ['cmd'] : [])],
      releases: released.filter((release) => release.build === build.uuid).map(({ version }) => version),
    };
  });
}
