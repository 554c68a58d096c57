import * as vscode from 'vscode';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';
import type { Command } from '../calls/command';
import { canBeChanged } from '../calls/canBeChanged';

export const registerSwap: Command = async ({ operator }, call) => {
  if (call.by === 'program') {
    call.args.allow('cluster', 'confirmed');
  }
  const found = await resolveTarget(operator, call, {
    question: 'Which cluster do you want to register swapon.service on?',
    cluster: canBeChanged,
    needs: 'installation',
  });
  if (found === undefined) {
    return;
  }
  const { cluster } = found;
  const core = await operator.get();
  await withProgress(`Registering swapon.service on ${cluster.name}`, (context) =>
    core.installation.registerSwap(cluster.id, context),
  );
  if (call.by === 'user') {
    void vscode.window.showInformationMessage(`swapon.service is active on every node of ${cluster.name}.`);
  }
};
