import * as vscode from 'vscode';
import type { OperationContext } from '../../core/model/cluster/requests';
import { stripColours } from '../../core/parse/lines';
import type { Services } from '../calls/services';

/** The output channel with what docker and git print. */
interface DeployOutput {
  start(title: string): void;
  readonly write: (text: string) => void;
  /** Also writes each step to the channel. */
  reportTo(context: OperationContext): OperationContext['report'];
  end(message: string): void;
  show(): void;
}

let output: DeployOutput | undefined;

/** Created with the first deploy. */
export const deployOutput = ({ context }: Services): DeployOutput => (output ??= createOutput(context));

function createOutput({ subscriptions }: vscode.ExtensionContext): DeployOutput {
  const channel = vscode.window.createOutputChannel('Deis: Deploy');
  subscriptions.push(channel);
  return {
    start(title) {
      channel.appendLine(`\n== ${title}`);
      channel.show(true);
    },
    // Docker draws its progress again and again with a carriage return.
    write: (text) => channel.append(stripColours(text).replaceAll(/\r(?!\n)/g, '\n')),
    reportTo(context) {
      let last = '';
      return (step, fraction, progress) => {
        if (step !== last) channel.appendLine(`-- ${step}`);
        last = step;
        context.report(step, fraction, progress);
      };
    },
    end: (message) => channel.appendLine(`== ${message}`),
    show: () => channel.show(),
  };
}
