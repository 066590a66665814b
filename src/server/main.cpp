#include "server/program.h"

/// Read by jemalloc. By itself it gives buffers of 8 MB and more back to the system as soon as they
/// are freed, and making pages for the next one took half of the time of a bulk load. A thread of
/// its own gives back what has not been used for a while.
extern "C" const char* malloc_conf;
// What a sort has freed in one piece is to serve the small blocks of its merge: by default jemalloc
// cuts no extent for less than a 64th of it.
const char* malloc_conf = "oversize_threshold:0,background_thread:true,lg_extent_max_active_fit:12";

int main(int argc, char** argv) {
    return aerolith::run_program(argc, argv);
}
