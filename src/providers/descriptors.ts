/** Each entry point imports this file first. It is part of `extension.js`, so a descriptor must not import an API client. */
import { registerDescriptors } from '../core/model/machines/providers';
import { digitalOcean } from './digitalocean/descriptor';
import { local } from './local/descriptor';
import { practice, practiceToday } from './practice/descriptor';
import { servers } from './servers/descriptor';

registerDescriptors({ digitalocean: digitalOcean, practice, 'practice-today': practiceToday, local, servers });
