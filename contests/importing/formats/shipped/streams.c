/* Compiled with a submission, as C or C++: makes INPUT_FILE and OUTPUT_FILE other names of the standard streams.
   With ONLY_FILES, the streams themselves then lead nowhere.
   A runner that has made the folder assize-written-output takes the output file from there, apart from what is printed. */
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

static void link_stream(const char *name, int descriptor) {
    char path[40];
    if (!*name) return;
    if (descriptor == 1 && access("assize-written-output", F_OK) == 0) {
        if (symlink("assize-written-output/output", name)) perror(name);
        return;
    }
    /* A duplicate stays open when the program closes or reopens the stream. */
    snprintf(path, sizeof path, "/proc/self/fd/%d", dup(descriptor));
    if (symlink(path, name)) perror(name);
    if (ONLY_FILES) {
        int nowhere = open("/dev/null", O_RDWR);
        dup2(nowhere, descriptor);
        close(nowhere);
    }
}

/* The priority puts this before the constructors of global file streams. */
__attribute__((constructor(101))) static void link_streams(void) {
    link_stream(INPUT_FILE, 0);
    link_stream(OUTPUT_FILE, 1);
}
