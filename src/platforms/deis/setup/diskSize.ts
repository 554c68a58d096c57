/** The smallest disk that holds the guide's 4 GB of swap, Ceph's journal and the images of the platform. */
export const MIN_DISK_GB = 20;

/** Disk space that is not available for swap: system partitions 3 GB, Ceph's journal 5 GB, Deis' images 5 GB. */
export const RESERVED_DISK_GB = 13;
