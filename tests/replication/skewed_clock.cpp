// A library for LD_PRELOAD that shifts the time of day by the length, in seconds, of the file AEROLITH_SKEW_FILE.
// libfaketime cannot be used, because it does not start in a process with jemalloc.
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdlib>
#include <ctime>

extern "C" [[gnu::visibility("default")]] int clock_gettime(clockid_t clock,
                                                            timespec* now) noexcept {
    const auto result = static_cast<int>(syscall(SYS_clock_gettime, clock, now));
    const char* path = clock == CLOCK_REALTIME ? std::getenv("AEROLITH_SKEW_FILE") : nullptr;
    struct stat file {};
    if (result == 0 && path && stat(path, &file) == 0) now->tv_sec += file.st_size;
    return result;
}
