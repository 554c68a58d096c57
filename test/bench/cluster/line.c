// A line between two new tun devices, which needs no support for delays in the kernel. Its arguments are their names.
// Each line of input sets the round trip in ms, the rate in Mbit/s and the loss in percent. It prints a line when it is ready for the next.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { SLOTS = 4096, MTU = 1500 };
struct packet { double due; int size; char bytes[MTU]; };
// `idleAt` is when the last packet of the queue will have been sent.
static struct direction { int from; unsigned first, end; double idleAt; struct packet queue[SLOTS]; } directions[2];
static double roundTrip, rate = 1, loss;

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1e3 + time.tv_nsec / 1e6;
}

// Like a usual modem, it drops the packets that would wait for longer than a round trip.
static void receive(struct direction *way) {
  struct packet packet;
  while ((packet.size = read(way->from, packet.bytes, MTU)) > 0) {
    double time = now(), start = way->idleAt > time ? way->idleAt : time;
    if (drand48() * 100 < loss || start - time > roundTrip || way->end - way->first == SLOTS) continue;
    way->idleAt = start + packet.size * 8 / (rate * 1e3);
    packet.due = way->idleAt + roundTrip / 2;
    way->queue[way->end++ % SLOTS] = packet;
  }
}

// Gives the time until the next packet is due.
static double deliver(struct direction *way, int to) {
  for (; way->first != way->end; way->first++) {
    struct packet *packet = &way->queue[way->first % SLOTS];
    double left = packet->due - now();
    if (left > 0) return left;
    write(to, packet->bytes, packet->size);
  }
  return 1000;
}

int main(int count, char **names) {
  struct pollfd files[3] = {[2] = {STDIN_FILENO, POLLIN}};
  for (int side = 0; side < 2; side++) {
    struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    strncpy(device.ifr_name, names[side + 1], IFNAMSIZ - 1);
    directions[side].from = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (ioctl(directions[side].from, TUNSETIFF, &device) != 0) return perror("tun"), 1;
    files[side] = (struct pollfd){directions[side].from, POLLIN};
  }
  for (;;) {
    double wait = 1000;
    for (int side = 0; side < 2; side++) {
      receive(&directions[side]);
      double left = deliver(&directions[side], directions[1 - side].from);
      if (left < wait) wait = left;
    }
    poll(files, 3, (int)wait + 1);
    if (files[2].revents == 0) continue;
    char text[99];
    if (!fgets(text, sizeof text, stdin) || sscanf(text, "%lf %lf %lf", &roundTrip, &rate, &loss) != 3) return 0;
    puts("ready");
    fflush(stdout);
  }
}
