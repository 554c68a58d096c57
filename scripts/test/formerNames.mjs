/** The names of suites in released versions, by the suite that now holds their promises. */
const FORMER_NAMES = {
  deis: `compose adapters ui-lesson ui-create ui-apps ui-views ui-production ui-start ui-servers ui-faults
    host-clusters windows engine deis-apps deis-nodes deis-lesson api-faults node-faults deis-members faults
    practice-unit practice-cloud practice-outages deis-on-debian`,
  labs: `backup-lab app-backups retention router machines limits`,
  outages: `long-outages watch quorum-alerts scheduled-jobs redis cluster-faults`,
  upgrade: `old-upgrade upgrade-03 upgrade-04 upgrade-keys redis-upgrade folder-upgrade company-network`,
  nodes: `killed-setup members database-nodes redis-nodes redis-log reboots security-updates
    two-computers droplet-folders swarm-recovery`,
  data: `app-databases shared-folders backups restore-test restore-cluster new-cluster done-before real-programs
    ageing database-load large-database`,
  apps: `git-push agent private-apps later-deploys releases app-health app-checks kept-log https certificates
    unruly-app starved-nodes`,
  servers: `guarded-servers database-servers server-services older-server move-apps`,
  window: `swarm-story swarm-window month last-night real-django backups-window services-window plan-django
    plan-miniflux agent-tools readme-picture`,
  builds: `real-builds real-python real-node first-deploy generators templates laptop`,
};

export const successorOf = (name) =>
  Object.keys(FORMER_NAMES).find((suite) => FORMER_NAMES[suite].split(/\s+/).includes(name));
