/* Compiled with an interactor, as C or C++: what it prints reaches the submission without a flush. */
#include <stdio.h>

__attribute__((constructor(101))) static void unbuffer_output(void) {
    setvbuf(stdout, NULL, _IONBF, 0);
}
