import * as vscode from 'vscode';
import { breakLinks } from '../breakLinks';
import { type AtProvider, tokenRulesOf, vendorWord } from '../../core/model/providers';

/** An input box for a vendor's token, with a button that opens the page where one is created. */
export function createTokenBox(vendor: AtProvider, title: string, prompt: string): vscode.InputBox {
  const { page, placeholder } = tokenRulesOf(vendor);
  const box = vscode.window.createInputBox();
  box.title = title;
  box.prompt = breakLinks(`The button above opens ${vendorWord(vendor)}'s page. ${prompt}`);
  box.placeholder = placeholder;
  box.password = true;
  box.ignoreFocusOut = true;
  box.buttons = [
    { iconPath: new vscode.ThemeIcon('link-external'), tooltip: `Create a Token at ${vendorWord(vendor)}` },
  ];
  box.onDidTriggerButton(() => vscode.env.openExternal(vscode.Uri.parse(page)));
  box.onDidChangeValue(() => (box.validationMessage = undefined));
  return box;
}
