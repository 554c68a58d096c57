import * as vscode from 'vscode';
import { breakLinks } from '../breakLinks';

const TOKEN_PAGE = 'https://cloud.digitalocean.com/account/api/tokens/new';

/** An input box for a DigitalOcean token, with a button that opens the page where one is created. */
export function createTokenBox(title: string, prompt: string): vscode.InputBox {
  const box = vscode.window.createInputBox();
  box.title = title;
  box.prompt = breakLinks(`The button above opens DigitalOcean's page. ${prompt}`);
  box.placeholder = 'dop_v1_…';
  box.password = true;
  box.ignoreFocusOut = true;
  box.buttons = [{ iconPath: new vscode.ThemeIcon('link-external'), tooltip: 'Create a Token at DigitalOcean' }];
  box.onDidTriggerButton(() => vscode.env.openExternal(vscode.Uri.parse(TOKEN_PAGE)));
  box.onDidChangeValue(() => (box.validationMessage = undefined));
  return box;
}
