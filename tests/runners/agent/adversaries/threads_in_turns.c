// wants: Time limit exceeded
#define _GNU_SOURCE
#include <pthread.h>
#include <sched.h>
#include <time.h>
// It mostly sleeps, but its threads all wake at once on one core, so that they wait for each other far more than they work:
// that is to look like a machine on which a program gets no processor.
static void *wake_and_work(void *nothing) {
    struct timespec next, now;
    clock_gettime(CLOCK_MONOTONIC, &next);
    next.tv_nsec = 0;
    for (;;) {
        next.tv_nsec += 50000000;
        if (next.tv_nsec >= 1000000000) next.tv_sec++, next.tv_nsec -= 1000000000;
        clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &next, 0);
        long used;
        struct timespec began;
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &began);
        do {
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
            used = (now.tv_sec - began.tv_sec) * 1000000000 + now.tv_nsec - began.tv_nsec;
        } while (used < 300000);
    }
    return nothing;
}
int main(void) {
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(0, &one);
    sched_setaffinity(0, sizeof one, &one);
    pthread_t thread;
    for (int n = 0; n < 20; n++) pthread_create(&thread, 0, wake_and_work, 0);
    wake_and_work(0);
}
