/*
 * s3fs lets only root and a file's owner change its mode or owner, and no option turns that check off. Many programs
 * that copy a file fail with it, and Node then deletes the target. So s3fs is started with these two functions in the
 * place of libfuse's own. They ignore their arguments, and report success.
 */
int fuse_fs_chmod() { return 0; }

int fuse_fs_chown() { return 0; }
