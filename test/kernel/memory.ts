/** A script that prints how much memory and swap these units use together. */
export const megabytesOf = (...units: string[]): string =>
  `cd /sys/fs/cgroup/system.slice; for unit in ${units.join(' ')}; do cat $unit/memory.stat; echo swap $(cat $unit/memory.swap.current); done |
  awk '$1 ~ /^(anon|shmem|pagetables|swap)$/ { sum += $2 } END { print int(sum / 2^20) }'`;
