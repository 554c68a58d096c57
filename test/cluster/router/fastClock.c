// Preloaded into HAProxy, which discards a jump of its clock. So this lets each of its waits pass at once,
// until the clock is ahead by the milliseconds in /run/skip.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static long long skipped;

static long long readTarget(void) {
  char text[32] = {0};
  int file = open("/run/skip", O_RDONLY);
  if (file < 0) return 0;
  read(file, text, sizeof text - 1);
  close(file);
  return atoll(text);
}

int epoll_wait(int poller, struct epoll_event *events, int count, int timeout) {
  long long left = readTarget() - skipped;
  if (timeout <= 0 || left <= 0) return epoll_pwait(poller, events, count, timeout, NULL);
  int ready = epoll_pwait(poller, events, count, 0, NULL);
  if (ready == 0) skipped += timeout < left ? timeout : left;
  return ready;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  int result = syscall(SYS_clock_gettime, clock, time);
  if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC) return result;
  long long nanoseconds = time->tv_nsec + skipped % 1000 * 1000000;
  time->tv_sec += skipped / 1000 + nanoseconds / 1000000000;
  time->tv_nsec = nanoseconds % 1000000000;
  return result;
}

int gettimeofday(struct timeval *time, void *zone) {
  struct timespec now;
  int result = clock_gettime(CLOCK_REALTIME, &now);
  *time = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  return result;
}
