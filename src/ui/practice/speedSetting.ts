import * as vscode from 'vscode';
import type { Services } from '../calls/services';
import { reportError } from '../reportError';
import { readEngineSettings } from '../settings';
import { PROVIDER_NAMES, isSimulated } from '../../core/model/machines/providers';

/** Applies a changed `deis.practice.speed` to the practice clouds that run. Others start with it. */
export function followSpeedSetting({ operator, log }: Services): vscode.Disposable {
  return vscode.workspace.onDidChangeConfiguration((event) => {
    const speeds = operator.loaded?.speeds;
    if (speeds === undefined || !event.affectsConfiguration('deis.practice.speed')) return;
    const { practiceSpeed } = readEngineSettings();
    for (const provider of PROVIDER_NAMES.filter((name) => isSimulated({ provider: name }))) {
      if (speeds.current(provider) === undefined) continue;
      speeds.change(provider, practiceSpeed).catch((error: unknown) => void reportError(error, log));
    }
  });
}
