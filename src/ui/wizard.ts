import * as vscode from 'vscode';
import { breakLinks } from './breakLinks';

/** The result of one question. `undefined`: the user cancelled. */
export type Outcome<T> = { readonly value: T } | 'back' | undefined;

export interface StepInfo {
  readonly title: string;
  /** Absent: the questions are not numbered. */
  readonly step?: number | undefined;
  readonly totalSteps?: number | undefined;
  /** A further question of the same step, so that even the first step has a Back button. */
  readonly isFollowUp?: boolean;
}

export type Choice<T> = vscode.QuickPickItem & { readonly value: T };

export interface PickOptions<T> extends StepInfo {
  readonly placeholder: string;
  readonly items: readonly (Choice<T> | vscode.QuickPickItem)[];
  /** Says which item is preselected. If none is, the first has the focus. */
  readonly active?: (value: T) => boolean;
  /** No item has the focus, so Enter does nothing until the user has chosen one. */
  readonly hasNoDefault?: boolean;
  /** Gets the text in the filter when the user accepts. */
  readonly onFilter?: (text: string) => void;
}

const isChoice = <T>(item: Choice<T> | vscode.QuickPickItem | undefined): item is Choice<T> =>
  item !== undefined && 'value' in item;

/** Asks a question with fixed answers. Every question but the first has a Back button. */
export async function pick<T>(options: PickOptions<T>): Promise<Outcome<T>> {
  const box = vscode.window.createQuickPick<Choice<T> | vscode.QuickPickItem>();
  configure(box, options);
  box.placeholder = options.placeholder;
  box.matchOnDescription = true;
  box.items = options.items;
  const choices = box.items.filter(isChoice<T>);
  // Without a focused item, Enter does nothing.
  box.activeItems = [...choices.filter(({ value }) => options.active?.(value) === true), ...choices].slice(
    0,
    options.hasNoDefault === true ? 0 : 1,
  );
  return await showBox(box, (resolve) =>
    box.onDidAccept(() => {
      options.onFilter?.(box.value);
      const [chosen] = box.selectedItems;
      if (isChoice(chosen)) resolve({ value: chosen.value });
    }),
  );
}

/** The same with check boxes. Enter without a check takes the focused item. */
export async function pickMany<T>(options: PickOptions<T>): Promise<Outcome<T[]>> {
  const box = vscode.window.createQuickPick<Choice<T> | vscode.QuickPickItem>();
  configure(box, options);
  box.placeholder = options.placeholder;
  box.matchOnDescription = true;
  box.canSelectMany = true;
  box.items = options.items;
  box.selectedItems = box.items.filter((item) => isChoice(item) && options.active?.(item.value) === true);
  return await showBox(box, (resolve) =>
    box.onDidAccept(() => {
      options.onFilter?.(box.value);
      const chosen = box.selectedItems.length > 0 ? box.selectedItems : box.activeItems;
      resolve({ value: chosen.flatMap((item) => (isChoice(item) ? [item.value] : [])) });
    }),
  );
}

export interface AskOptions<T> extends StepInfo {
  readonly prompt: string;
  readonly placeholder: string;
  /** The initial text. */
  readonly value?: string;
  readonly isPassword?: boolean;
  /** Why the initial text was refused. Shown until it is changed. */
  readonly problem?: string | undefined;
  /** Parses the text: returns the answer, or the problem with it. */
  readonly read: (text: string) => { readonly value: T } | { readonly problem: string };
}

/** Asks a question with a free answer. The answer is validated on each change, a password only on Enter. */
export async function ask<T>(options: AskOptions<T>): Promise<Outcome<T>> {
  const box = vscode.window.createInputBox();
  configure(box, options);
  box.prompt = breakLinks(options.prompt);
  box.placeholder = options.placeholder;
  box.value = options.value ?? '';
  box.password = options.isPassword ?? false;
  box.validationMessage = breakLinks(options.problem);
  const read = (): { readonly value: T } | undefined => {
    const answer = options.read(box.value);
    box.validationMessage = breakLinks('problem' in answer ? answer.problem : undefined);
    return 'value' in answer ? answer : undefined;
  };
  return await showBox(box, (resolve) =>
    vscode.Disposable.from(
      box.onDidChangeValue(() => {
        if (box.password) box.validationMessage = undefined;
        else read();
      }),
      box.onDidAccept(() => {
        const answer = read();
        if (answer !== undefined) resolve(answer);
      }),
    ),
  );
}

/** A step for `runSteps` that asks for one text of the state. */
export const askFor =
  <S, K extends keyof S & string>(
    key: K,
    options: (state: S) => AskOptions<S[K] & string>,
  ): ((state: S) => Promise<Outcome<S>>) =>
  async (state) => {
    const answer = await ask({ value: String(state[key]), ...options(state) });
    return typeof answer === 'object' ? { value: { ...state, [key]: answer.value } } : answer;
  };

type Box = vscode.QuickPick<vscode.QuickPickItem> | vscode.InputBox;

function configure(box: Box, { title, step, totalSteps, isFollowUp }: StepInfo): void {
  box.title = title;
  box.step = step;
  box.totalSteps = totalSteps;
  box.ignoreFocusOut = true;
  box.buttons = (step ?? 1) > 1 || isFollowUp === true ? [vscode.QuickInputButtons.Back] : [];
}

async function showBox<T>(
  box: Box,
  listen: (resolve: (outcome: Outcome<T>) => void) => vscode.Disposable,
): Promise<Outcome<T>> {
  let listeners: vscode.Disposable | undefined;
  try {
    return await new Promise<Outcome<T>>((resolve) => {
      listeners = vscode.Disposable.from(
        listen(resolve),
        box.onDidTriggerButton(() => resolve('back')),
        box.onDidHide(() => resolve(undefined)),
      );
      box.show();
    });
  } finally {
    listeners?.dispose();
    box.dispose();
  }
}

/** Runs the steps in order. Back returns to the previous step and keeps its answer. Undefined: the user cancelled. */
export async function runSteps<S>(
  initial: S,
  steps: readonly ((state: S) => Promise<Outcome<S>>)[],
): Promise<S | undefined> {
  let state = initial;
  for (let index = 0; ;) {
    const step = steps[index];
    if (step === undefined) {
      return state;
    }
    const outcome = await step(state);
    if (outcome === undefined) {
      return undefined;
    }
    if (outcome === 'back') {
      index = Math.max(0, index - 1);
    } else {
      state = outcome.value;
      index += 1;
    }
  }
}
