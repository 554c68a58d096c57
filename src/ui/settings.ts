import * as vscode from 'vscode';
import type { ImageRef } from '../core/model/machines/cloud';
import type { Bootstrap } from '../core/model/cluster/cluster';
import type { EngineSettings } from '../core/ports/engine';

/** Every setting with its type. Defaults and limits are in package.json. */
interface Settings {
  'digitalOcean.apiUrl': string;
  'bootstrap.discoveryUrl': string;
  'bootstrap.method': Bootstrap | 'automatic';
  'deisctl.installerUrl': string;
  'https.directoryUrl': string;
  mirrorUrl: string;
  'local.caFile': string;
  'deisctl.release': string;
  'practice.speed': number | string;
  'practice.catalogue': EngineSettings['practiceCatalogue'];
  /** Empty: the default image of the catalogue. Version 0.1.0 saved the id of a custom image as a number. */
  image: ImageRef;
  prefix: string;
  swapSizeMb: number;
  routerMeshSize: number;
}

export function readSetting<K extends keyof Settings>(key: K): Settings[K] {
  const value = vscode.workspace.getConfiguration('deis').get<Settings[K]>(key);
  if (value === undefined) {
    throw new Error(`deis.${key} is missing from package.json`);
  }
  return value;
}

export function readEngineSettings(): EngineSettings {
  const speed = readSetting('practice.speed');
  return {
    apiUrl: readSetting('digitalOcean.apiUrl'),
    discoveryUrl: readSetting('bootstrap.discoveryUrl'),
    installerUrl: readSetting('deisctl.installerUrl'),
    mirrorUrl: readSetting('mirrorUrl'),
    caFile: readSetting('local.caFile'),
    // Accept a number that is written as a string in settings.json.
    practiceSpeed: speed === 'max' ? 'max' : Number(speed) || 60,
    practiceCatalogue: readSetting('practice.catalogue'),
    gitPaths: [vscode.workspace.getConfiguration('git').get<string | string[] | null>('path') ?? []].flat(),
  };
}

/**
 * Version 0.1.0 saved the id of a custom image in `deis.image` as a number. Numbers still work, but the settings editor has a
 * text field for strings only. Workspace settings are not changed.
 */
export async function migrateSettings(): Promise<void> {
  const settings = vscode.workspace.getConfiguration('deis');
  const saved = settings.inspect<unknown>('image')?.globalValue;
  if (typeof saved === 'number') await settings.update('image', String(saved), vscode.ConfigurationTarget.Global);
}
