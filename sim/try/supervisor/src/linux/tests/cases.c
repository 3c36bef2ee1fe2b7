/* Small programs for the supervisor's tests. The first argument names the case. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static char **arguments;
static volatile int flag;
static char large[300000];

static long milliseconds(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

/* Tenths of a second since the start. */
static long tenths(void) {
    static long start;
    long now = milliseconds(CLOCK_MONOTONIC);
    if (!start) start = now;
    return (now - start + 50) / 100;
}

static void report(const char *label, long value) { printf("%s=%ld@%ld ", label, value, tenths()); }
static void set_flag(int signal) { flag = signal; }

static void handle(int signal, int flags) {
    struct sigaction action = {.sa_handler = set_flag, .sa_flags = flags};
    sigaction(signal, &action, NULL);
}

static pthread_t start(void *(*body)(void *), long argument) {
    pthread_t thread;
    pthread_create(&thread, NULL, body, (void *)argument);
    return thread;
}

static void *set_flag_later(void *delay) {
    usleep((long)delay * 1000);
    flag = 1;
    return NULL;
}

static struct sockaddr_in loopback(int port) {
    return (struct sockaddr_in){AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
}

static void connect_pair(int *client, int *server) {
    struct sockaddr_in address = loopback(0);
    socklen_t size = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    bind(listener, (void *)&address, size);
    listen(listener, 1);
    getsockname(listener, (void *)&address, &size);
    *client = socket(AF_INET, SOCK_STREAM, 0);
    connect(*client, (void *)&address, size);
    *server = accept(listener, NULL, NULL);
}

/* Reaches the port in the third argument by the call in the second. */
static void reach(void) {
    const char *way = arguments[2];
    struct sockaddr_in address = loopback(atoi(arguments[3]));
    struct sockaddr_in6 mapped = {AF_INET6, address.sin_port};
    inet_pton(AF_INET6, "::ffff:127.0.0.1", &mapped.sin6_addr);
    struct mmsghdr message = {{&address, sizeof address, &(struct iovec){"x", 1}, 1}};
    sleep(1);
    int udp = socket(AF_INET, SOCK_DGRAM, 0);
    if (!strcmp(way, "sendto")) sendto(udp, "x", 1, 0, (void *)&address, sizeof address);
    if (!strcmp(way, "sendmsg")) sendmsg(udp, &message.msg_hdr, 0);
    if (!strcmp(way, "sendmmsg")) sendmmsg(udp, &message, 1, 0);
    if (!strcmp(way, "write")) {
        report("connect", connect(udp, (void *)&address, sizeof address));
        write(udp, "x", 1);
    }
    if (!strcmp(way, "connect") || !strcmp(way, "mapped")) {
        int six = !strcmp(way, "mapped"), tcp = socket(six ? AF_INET6 : AF_INET, SOCK_STREAM, 0);
        socklen_t size = six ? sizeof mapped : sizeof address;
        report("connect", connect(tcp, six ? (void *)&mapped : (void *)&address, size));
        getpeername(tcp, (void *)&mapped, &size);
        report("peer", ntohs(mapped.sin6_port));
        getsockname(tcp, (void *)&mapped, &size);
        report("own", ntohs(mapped.sin6_port));
        write(tcp, "x", 1);
        report("read", read(tcp, large, 9));
    }
}

static void unix_socket(void) {
    struct sockaddr_un address = {AF_UNIX};
    strcpy(address.sun_path, arguments[3]);
    int own = socket(AF_UNIX, SOCK_STREAM, 0);
    if (!strcmp(arguments[2], "connect")) {
        report("missing", connect(own, (void *)&address, sizeof address) < 0 && errno == ENOENT);
        return;
    }
    bind(own, (void *)&address, sizeof address);
    listen(own, 1);
    int peer = accept(own, NULL, NULL);
    while (read(peer, large, 1) == 1) dprintf(peer, "%ld", milliseconds(CLOCK_REALTIME) / 1000);
}

static void small_writes(void) {
    int client, server, late = 0;
    connect_pair(&client, &server);
    setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &(int){0}, sizeof(int));
    for (int round = 0; round < 30; round++) {
        int from = round % 2 ? client : server, to = round % 2 ? server : client;
        for (int part = 0; part < 3; part++) write(from, "x", 1);
        for (int part = 0; part < 3; part++) {
            late += !poll(&(struct pollfd){to, POLLIN}, 1, 1000);
            recv(to, large, 1, MSG_DONTWAIT);
        }
    }
    report("late", late);
}

static void time_outs(void) {
    int client, server, epoll = epoll_create1(0);
    connect_pair(&client, &server);
    setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){4}, sizeof(struct timeval));
    report("read", read(client, large, 1) < 0 && errno == EAGAIN);
    fd_set set;
    FD_ZERO(&set);
    FD_SET(client, &set);
    struct timeval left = {3};
    report("select", select(client + 1, &set, NULL, NULL, &left) + FD_ISSET(client, &set) + left.tv_sec);
    report("epoll", epoll_wait(epoll, &(struct epoll_event){0}, 1, 2000));
}

static void spin_on_clock(void) {
    while (tenths() < 30) {}
    report("done", 1);
}

static void spin_on_yield(void) {
    start(set_flag_later, 1000);
    while (!flag) sched_yield();
    report("done", 1);
}

static void spin_on_poll(void) {
    start(set_flag_later, 1000);
    while (!flag) poll(NULL, 0, 0);
    report("done", 1);
}

static void spin_on_memory(void) {
    if (arguments[2]) start(set_flag_later, 50);
    while (!flag) {}
    report("done", 1);
}

static void read_much(void) {
    int file = open(arguments[0], O_RDONLY);
    for (int round = 0; round < 50000; round++) lseek(file, 0, SEEK_SET), read(file, large, 1), time(NULL);
    report("done", 1);
}

static void spin_on_file(void) {
    start(set_flag_later, 1000);
    long rounds = 0;
    for (; !flag; rounds++) {
        int file = open(arguments[0], O_RDONLY);
        read(file, large, 1), close(file), time(NULL);
    }
    report("few", rounds < 50000);
}

static void chatter(void) {
    for (long line = 0;; line++) printf("%063ld\n", line);
}

static void print_much(void) {
    memset(large, 'x', sizeof large);
    struct iovec parts[] = {{large, 30000}, {"y", 1}, {large, 20000}};
    report("wrote", writev(1, parts, 3));
}

static void randomness(void) {
    unsigned long drawn[3], device = open("/dev/urandom", O_RDONLY);
    getrandom(drawn, 8, 0);
    read(device, drawn + 1, 8);
    memcpy(drawn + 2, (void *)getauxval(AT_RANDOM), 8);
    printf("%lx %lx %lx", drawn[0], drawn[1], drawn[2]);
}

static void identity(void) {
    void *page = mmap(NULL, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    unsigned long before = __builtin_ia32_rdtsc();
    sleep(1);
    unsigned long cycles = __builtin_ia32_rdtsc() - before;
    printf("%d %d %lx %lx %lu", getpid(), gettid(), (long)page >> 40, (long)malloc(8) >> 40, cycles / 1000000);
}

static void *print_rounds(void *name) {
    for (int round = 0; round < 8; round++) {
        printf("%ld:%d ", (long)name, gettid());
        struct timespec next = {milliseconds(CLOCK_MONOTONIC) / 1000 + 1};
        clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &next, NULL);
    }
    return NULL;
}

static void race(void) {
    pthread_t threads[] = {start(print_rounds, 1), start(print_rounds, 2), start(print_rounds, 3)};
    for (int index = 0; index < 3; index++) pthread_join(threads[index], NULL);
}

static void alarms(void) {
    handle(SIGALRM, 0);
    alarm(2);
    struct timespec left = {10, 500000000};
    nanosleep(&left, &left);
    report("left", left.tv_sec);
    for (int round = 0; round < 2; round++) {
        alarm(3 - 3 * round);
        report("poll", poll(NULL, 0, 4000));
    }
    int ends[2];
    pipe(ends);
    handle(SIGALRM, SA_RESTART);
    alarm(1);
    if (!fork()) _exit(sleep(2) + write(ends[1], "x", 1));
    report("restarted", read(ends[0], large, 1));
}

static void pending_signal(void) {
    sigset_t set, none;
    sigemptyset(&none);
    sigemptyset(&set);
    sigaddset(&set, SIGRTMAX - 1);
    sigprocmask(SIG_BLOCK, &set, NULL);
    handle(SIGRTMAX - 1, 0);
    kill(getpid(), SIGRTMAX - 1);
    sleep(1);
    sigsuspend(&none);
    report("signal", flag);
    report("timed", sigtimedwait(&set, NULL, &(struct timespec){2}) < 0 && errno == EAGAIN);
}

static void children(void) {
    int status, child = fork();
    if (!child) for (;;) report("tick", sleep(2));
    sleep(3);
    kill(child, SIGSTOP);
    sleep(4);
    kill(child, SIGCONT);
    sleep(1);
    kill(child, SIGTERM);
    report("same", waitpid(child, &status, 0) == child);
    report("signal", WTERMSIG(status));
    report("gone", kill(child, 0));
    report("system", WEXITSTATUS(system("sleep 1; exit 7")));
}

static void *sleep_long(void *unused) { return (void *)(long)sleep(100); }

static void *outlive_main(void *main_thread) {
    pthread_join((pthread_t)main_thread, NULL);
    report("joined", 1);
    execlp("sleep", "sleep", "2", NULL);
    return NULL;
}

static void thread_ends(void) {
    void *result;
    pthread_t sleeper = start(sleep_long, 0);
    sleep(1);
    pthread_cancel(sleeper);
    pthread_join(sleeper, &result);
    report("cancelled", result == PTHREAD_CANCELED);
    start(sleep_long, 0);
    start(outlive_main, pthread_self());
    sleep(1);
    pthread_exit(NULL);
}

static void shared_semaphore(void) {
    sem_t *semaphore = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sem_init(semaphore, 1, 0);
    if (!fork()) _exit(sleep(5) + sem_post(semaphore) + sleep(5));
    report("taken", sem_wait(semaphore));
}

static void timer_descriptor(void) {
    long count;
    int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    timerfd_settime(timer, 0, &(struct itimerspec){{1}, {3}}, NULL);
    read(timer, &count, 8);
    report("first", count);
    usleep(2500000);
    read(timer, &count, 8);
    report("missed", count);
    report("poll", poll(&(struct pollfd){timer, POLLIN}, 1, -1));
    timerfd_settime(timer, 0, &(struct itimerspec){0}, NULL);
    report("stopped", poll(&(struct pollfd){timer, POLLIN}, 1, 2000));
}

static void report_value(union sigval value) { report("value", value.sival_int); }

static void posix_timer(void) {
    timer_t timer;
    timer_create(CLOCK_MONOTONIC, &(struct sigevent){{7}, 0, SIGEV_THREAD, .sigev_notify_function = report_value}, &timer);
    timer_settime(timer, 0, &(struct itimerspec){{2}, {1}}, NULL);
    sleep(4);
    timer_delete(timer);
    handle(SIGALRM, 0);
    timer_create(CLOCK_REALTIME, NULL, &timer);
    timer_settime(timer, 0, &(struct itimerspec){{0}, {3}}, NULL);
    report("pause", pause());
}

static void file_lock(void) {
    int file = open(arguments[3], O_CREAT | O_RDWR, 0600);
    report("locked", strcmp(arguments[2], "flock") ? lockf(file, F_LOCK, 0) : flock(file, LOCK_EX));
    sleep(3);
    close(file);
    sleep(9);
}

static void full_pipe(void) {
    int ends[2];
    if (arguments[2]) socketpair(AF_UNIX, SOCK_STREAM, 0, ends); else pipe(ends);
    for (unsigned index = 0; index < sizeof large; index++) large[index] = index % 251;
    if (!fork()) {
        long total = 0, wrong = 0, size;
        close(ends[1]);
        sleep(2);
        while ((size = read(ends[0], large, 5000)) > 0)
            for (long index = 0; index < size; index++) wrong += (unsigned char)large[index] != total++ % 251;
        report("right", total - wrong);
        _exit(0);
    }
    struct iovec parts[] = {{large, 1000}, {large + 1000, sizeof large - 1000}};
    long written = writev(ends[1], parts, 2);
    close(ends[1]);
    wait(NULL);
    report("wrote", written);
}

static pthread_mutex_t mutex;

static void *hold_mutex(void *unused) {
    pthread_mutex_lock(&mutex);
    sleep(4);
    pthread_mutex_unlock(&mutex);
    return NULL;
}

static void inheriting_mutex(void) {
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setprotocol(&attributes, PTHREAD_PRIO_INHERIT);
    pthread_mutex_init(&mutex, &attributes);
    start(hold_mutex, 0);
    sleep(1);
    report("locked", pthread_mutex_lock(&mutex));
}

static void named_pipe(void) {
    mkfifo(arguments[2], 0600);
    if (!fork()) _exit(sleep(3) + write(open(arguments[2], O_WRONLY), "x", 1));
    report("read", read(open(arguments[2], O_RDONLY), large, 9));
}

static void wall_clock(void) {
    long start = milliseconds(CLOCK_REALTIME) / 1000;
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &(struct timespec){start + 100}, NULL);
    report("wall", milliseconds(CLOCK_REALTIME) / 1000 - start);
}

static void trace(void) { ptrace(PTRACE_TRACEME, 0, 0, 0); }

static volatile int has_begun;
static void *begin(void *unused) { has_begun = 1; return unused; }

static void spin_on_start(void) {
    pthread_t thread;
    pthread_create(&thread, NULL, begin, NULL);
    while (!has_begun) __builtin_ia32_pause();
    report("done", 1);
}

/* Each thread reads all clocks, in rows of many lengths. The hash depends on each reading and on the order of threads. */
static unsigned long readings;
static void *read_clocks(void *number) {
    for (long round = 0; round < 40000; round++) {
        struct timespec exact = {0};
        struct timeval rough = {0};
        switch (round % 14) {
            case 12: gettimeofday(&rough, NULL); break;
            case 13: exact.tv_sec = time(round % 4 == 1 ? &rough.tv_sec : NULL); break;
            default: clock_gettime(round % 14, &exact);
        }
        readings = readings * 31 + exact.tv_sec + exact.tv_nsec + rough.tv_sec + rough.tv_usec + (long)number;
        if (round % (number == (void *)1 ? 1500 : 37) == 0) getpid();
        if (round % 9000 == 0) getrandom(large, 1, 0);
    }
    return NULL;
}

static void many_readings(void) {
    pthread_t threads[] = {start(read_clocks, 1), start(read_clocks, 2)};
    for (int index = 0; index < 2; index++) pthread_join(threads[index], NULL);
    report("hash", readings);
}

/* Each stop for the supervisor is such a switch. A relative path gives the real file. */
static long switches(void) {
    char text[4000] = "";
    read(openat(open("/proc/self", O_RDONLY), "status", O_RDONLY), text, sizeof text - 1);
    return atol(strstr(text, "\nvoluntary_ctxt_switches:") + 25);
}

static void stops_of_readings(void) {
    long before = switches();
    for (int round = 0; round < 900; round++) milliseconds(CLOCK_MONOTONIC);
    printf("%ld", switches() - before);
}

#define CASE(name) if (!strcmp(values[1], #name)) return name(), 0;

int main(int count, char **values) {
    arguments = values;
    setvbuf(stdout, NULL, _IONBF, 0);
    tenths();
    CASE(reach) CASE(unix_socket) CASE(small_writes) CASE(time_outs) CASE(spin_on_clock)
    CASE(spin_on_yield) CASE(spin_on_poll) CASE(spin_on_memory) CASE(chatter) CASE(print_much)
    CASE(randomness) CASE(identity) CASE(race) CASE(alarms) CASE(pending_signal) CASE(children)
    CASE(thread_ends) CASE(shared_semaphore) CASE(timer_descriptor) CASE(file_lock) CASE(full_pipe)
    CASE(inheriting_mutex) CASE(named_pipe) CASE(wall_clock) CASE(trace) CASE(posix_timer)
    CASE(spin_on_start) CASE(read_much) CASE(spin_on_file) CASE(many_readings) CASE(stops_of_readings)
    return 2;
}
