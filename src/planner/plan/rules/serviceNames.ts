/** What the name and the ports of a Compose service say about its work. */
import type { Service } from '../read/service';

const ONE_SHOT = /(?:^|[-_])(?:migrat\w*|init|prestart|setup|release|prepare)(?:$|[-_])/;
const WORKER = /worker|celery|sidekiq|queue|beat|cron|schedul|jobs?$|consumer|horizon|clock|bot$/;

export const getsRequests = ({ ports, isRouted }: Service): boolean => ports.length > 0 || isRouted;

export const isNamedAsWorker = ({ name }: Service): boolean => WORKER.test(name);

export const isNamedAsOneShot = ({ name }: Service): boolean => ONE_SHOT.test(name);

export const mayBeServer = (service: Service): boolean =>
  getsRequests(service) || !(isNamedAsWorker(service) || isNamedAsOneShot(service));
