import type { Command } from '../calls/command';
import { runFaultDrill } from './runFaultDrill';

export const drillCommands: Readonly<Record<string, Command>> = { 'deis.drill.run': runFaultDrill };
