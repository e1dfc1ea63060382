// A TCP relay that simulates a network by delaying all data in both directions. It is written in C because the timers
// of Node count whole milliseconds, and because it shares the CPUs with the programs that are measured. Linux only.
//
// Usage: relay MICROSECONDS PORT...
// It listens on one loopback port for each PORT and prints those ports on one line. For each byte on its standard
// input, it prints its three counters. It exits when that input closes.
#define _GNU_SOURCE
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_SECOND 1000000000LL

typedef struct Endpoint {
  enum { INPUT, TIMER, LISTENER, CLIENT, SERVER } kind;
  int fd;
  // For a listener: the port of its server.
  int targetPort;
  // For a client or a server: the other end of the connection.
  struct Endpoint *peer;
  bool hasEnded;
  // For a client: the state of the counters.
  bool awaitsReply;
  char lastByte;
} Endpoint;

// Data in transit. A chunk without bytes marks the end of its stream.
typedef struct Chunk {
  struct Chunk *next;
  Endpoint *source;
  int64_t dueAt;
  size_t length;
  char bytes[];
} Chunk;

static int epoll;
static int64_t delayNs;
// All chunks have the same delay, so one FIFO queue serves all connections.
static Chunk *first, *last;
// How often a client has sent data after a reply, and how many Redis commands clients have sent.
static long roundTrips, redisCommands;
static long openConnections;

static int check(int result, const char *call) {
  if (result >= 0) return result;
  perror(call);
  exit(1);
}

static int64_t toNs(struct timespec time) { return time.tv_sec * NS_PER_SECOND + time.tv_nsec; }

// Uses the wall clock, because the kernel stamps packets with it.
static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_REALTIME, &time);
  return toNs(time);
}

static struct sockaddr_in loopback(int port) {
  return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static Endpoint *watch(Endpoint fields) {
  Endpoint *endpoint = malloc(sizeof fields);
  *endpoint = fields;
  struct epoll_event event = {.events = EPOLLIN, .data.ptr = endpoint};
  check(epoll_ctl(epoll, EPOLL_CTL_ADD, fields.fd, &event), "epoll_ctl");
  return endpoint;
}

static int configure(int fd) {
  int on = 1;
  check(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on), "TCP_NODELAY");
  check(setsockopt(fd, SOL_SOCKET, SO_TIMESTAMPNS, &on, sizeof on), "SO_TIMESTAMPNS");
  return fd;
}

// Returns the port on which it listens.
static int listenFor(int targetPort) {
  int fd = check(socket(AF_INET, SOCK_STREAM, 0), "socket");
  struct sockaddr_in address = loopback(0);
  socklen_t size = sizeof address;
  check(bind(fd, (struct sockaddr *)&address, size), "bind");
  check(listen(fd, SOMAXCONN), "listen");
  check(getsockname(fd, (struct sockaddr *)&address, &size), "getsockname");
  watch((Endpoint){.kind = LISTENER, .fd = fd, .targetPort = targetPort});
  return ntohs(address.sin_port);
}

static void acceptClient(Endpoint *listener) {
  int clientFd = configure(check(accept(listener->fd, NULL, NULL), "accept"));
  int serverFd = configure(check(socket(AF_INET, SOCK_STREAM, 0), "socket"));
  struct sockaddr_in address = loopback(listener->targetPort);
  check(connect(serverFd, (struct sockaddr *)&address, sizeof address), "connect");
  Endpoint *client = watch((Endpoint){.kind = CLIENT, .fd = clientFd, .lastByte = '\n'});
  client->peer = watch((Endpoint){.kind = SERVER, .fd = serverFd, .peer = client});
  openConnections++;
}

static void count(Endpoint *source, const char *bytes, size_t length) {
  if (source->kind == SERVER) {
    source->peer->awaitsReply = false;
    return;
  }
  if (!source->awaitsReply) roundTrips++;
  source->awaitsReply = true;
  // A Redis command is an array, which starts a line with an asterisk. No key or script of the benchmarks does.
  for (size_t i = 0; i < length; i++) {
    if (bytes[i] == '*' && source->lastByte == '\n') redisCommands++;
    source->lastByte = bytes[i];
  }
}

static void receive(Endpoint *source) {
  static char bytes[65536];
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(struct timespec))];
  struct iovec buffer = {bytes, sizeof bytes};
  struct msghdr message = {.msg_iov = &buffer, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
  ssize_t received = recvmsg(source->fd, &message, 0);
  size_t length = received > 0 ? received : 0;
  if (length > 0) count(source, bytes, length);
  else epoll_ctl(epoll, EPOLL_CTL_DEL, source->fd, NULL);

  // The delay starts when the kernel received the data, so the time that this process took to wake up is part of it.
  struct cmsghdr *stamp = length > 0 ? CMSG_FIRSTHDR(&message) : NULL;
  int64_t arrivedAt = stamp ? toNs(*(struct timespec *)CMSG_DATA(stamp)) : now();
  Chunk *chunk = malloc(sizeof(Chunk) + length);
  *chunk = (Chunk){.source = source, .dueAt = arrivedAt + delayNs, .length = length};
  memcpy(chunk->bytes, bytes, length);
  if (first) last->next = chunk;
  else first = chunk;
  last = chunk;
}

static void deliver(Chunk *chunk) {
  Endpoint *source = chunk->source, *target = source->peer;
  if (chunk->length > 0) {
    // If this fails, the next read from the target ends its stream.
    send(target->fd, chunk->bytes, chunk->length, MSG_NOSIGNAL);
    return;
  }
  shutdown(target->fd, SHUT_WR);
  source->hasEnded = true;
  if (!target->hasEnded) return;
  openConnections--;
  close(source->fd);
  close(target->fd);
  free(source);
  free(target);
}

static void deliverDueChunks(void) {
  while (first && first->dueAt <= now()) {
    Chunk *chunk = first;
    first = chunk->next;
    deliver(chunk);
    free(chunk);
  }
}

static void printCounters(void) {
  char byte;
  if (read(STDIN_FILENO, &byte, 1) <= 0) exit(0);
  printf("%ld %ld %ld\n", roundTrips, redisCommands, openConnections);
}

int main(int argc, char **argv) {
  // A real network does not wait for a CPU. Without the permission, this fails and the measured round trip is longer.
  setpriority(PRIO_PROCESS, 0, -10);
  setlinebuf(stdout);
  delayNs = 1000 * atoll(argv[1]);
  epoll = check(epoll_create1(0), "epoll_create1");
  int timer = check(timerfd_create(CLOCK_REALTIME, 0), "timerfd_create");
  watch((Endpoint){.kind = TIMER, .fd = timer});
  watch((Endpoint){.kind = INPUT, .fd = STDIN_FILENO});
  for (int i = 2; i < argc; i++) printf("%d%c", listenFor(atoi(argv[i])), i + 1 < argc ? ' ' : '\n');

  for (int64_t timerAt = 0;;) {
    struct epoll_event events[64];
    int ready = epoll_wait(epoll, events, 64, -1);
    for (int i = 0; i < ready; i++) {
      Endpoint *endpoint = events[i].data.ptr;
      if (endpoint->kind == INPUT) printCounters();
      else if (endpoint->kind == LISTENER) acceptClient(endpoint);
      else if (endpoint->kind == TIMER) timerAt = -1;
      else receive(endpoint);
    }
    deliverDueChunks();
    // Setting the timer also clears its expiry, and a time of zero disarms it.
    int64_t dueAt = first ? first->dueAt : 0;
    if (dueAt == timerAt) continue;
    timerAt = dueAt;
    struct itimerspec setting = {.it_value = {dueAt / NS_PER_SECOND, dueAt % NS_PER_SECOND}};
    check(timerfd_settime(timer, TFD_TIMER_ABSTIME, &setting, NULL), "timerfd_settime");
  }
}
