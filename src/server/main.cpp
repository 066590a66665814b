#include "server/program.h"

/// Options for jemalloc. By default it returns buffers of 8 MB or more to the kernel as soon as they are freed, and
/// faulting in new pages took half the time of a bulk load. Instead, a background thread now returns memory that has
/// been unused for a while.
extern "C" const char* malloc_conf;
// lg_extent_max_active_fit lets the small blocks of a sort's merge reuse the large buffer that the sort has freed. By
// default jemalloc does not split an extent for a request smaller than 1/64 of it.
const char* malloc_conf = "oversize_threshold:0,background_thread:true,lg_extent_max_active_fit:12";

int main(int argc, char** argv) {
    return aerolith::run_program(argc, argv);
}
