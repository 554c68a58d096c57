import { describeFolderProblem } from '../../core/model/folders';
import type { Agent } from '../apps/agent';
import { describeFolder } from '../folders/status';
import type { Check } from './alarms';
import { plainName } from './messages';

export function checkFolders(agent: Agent, isDisturbed: boolean): Check[] {
  return agent.view.known.state.apps.flatMap(({ name, folder }) => {
    if (folder === undefined) return [];
    const { problems } = describeFolder(agent, folder);
    return (['folder', 'sqlite'] as const).map((kind): Check => {
      const found = problems.find((each) => (each.kind === 'sqlite') === (kind === 'sqlite'));
      const problem = found && describeFolderProblem(plainName(name), { ...found, nodes: found.nodes.map(plainName) });
      return { kind, subject: name, problem, isSuspended: isDisturbed };
    });
  });
}
