import type { TestContext } from 'node:test';

export function runSteps(
  story: TestContext,
  steps: Readonly<Record<string, { readonly title: string; readonly run: (t: TestContext) => unknown }>>,
): Promise<void>;

export type Steps = Parameters<typeof runSteps>[1];

export function runStepsTogether(story: TestContext, steps: Steps): Promise<void>;
