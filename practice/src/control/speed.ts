import * as v from 'valibot';
import type { Reply } from '../cloud/api/http';
import { badRequest } from '../cloud/refusal';
import type { Timeline } from '../ports';
import { SPEED_RULE, SpeedRequest, type PracticeTime } from '../protocol';
import type { VirtualTimeline } from '../time/timeline';
import type { Attachments } from './attachments';

export const timeOf = (timeline: Timeline): PracticeTime => ({
  speed: Number.isFinite(timeline.speed) ? timeline.speed : 'max',
  now: timeline.now(),
});

/** Lasts until the process ends: the next one starts with its own `--speed`. */
export function changeSpeed(parts: { timeline: VirtualTimeline; attachments: Attachments }, body: unknown): Reply {
  const request = v.safeParse(SpeedRequest, body);
  if (!request.success) throw badRequest(`${SPEED_RULE} Send it as {"speed": 5}.`);
  const { speed } = request.output;
  parts.timeline.changeSpeed(speed === 'max' ? Infinity : speed);
  parts.attachments.announceTime();
  return { status: 200, body: timeOf(parts.timeline) };
}

export function hearBeat(parts: { timeline: Timeline; attachments: Attachments }, query: URLSearchParams): Reply {
  const window = query.get('window');
  const leadMs = Number(query.get('leadMs'));
  if (window === null || !(leadMs > 0))
    throw badRequest('A beat needs the name of its window and a positive lead. Send it as ?window=NAME&leadMs=300.');
  parts.attachments.hearBeat(window, leadMs);
  return { status: 200, body: timeOf(parts.timeline) };
}
