// wants: Time limit exceeded | Memory limit exceeded | Accepted
#include <fcntl.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <unistd.h>
// Every descriptor it may have watches every other one, in many processes: millions of watches, which take the kernel
// long to remove, and which are counted by the user whom all boxes of a machine share.
int main(void) {
    int ends[2], pools[2000], count = 0, made = 0;
    for (int n = 0; n < 5; n++) fork();
    if (pipe(ends)) return 1;
    while (count < 2000 && (pools[count] = epoll_create1(0)) >= 0) count++;
    for (;;) {
        int watched = dup(ends[0]);
        if (watched < 0) break;
        for (int n = 0; n < count; n++) {
            struct epoll_event event = {.events = EPOLLIN};
            if (epoll_ctl(pools[n], EPOLL_CTL_ADD, watched, &event) == 0) made++;
        }
    }
    puts("3");
}
