// librdkafka uses C11 threads. glibc implements them without calling the pthread functions that TSan intercepts, so
// TSan would neither know such a thread nor see its locks. These definitions replace glibc's in TSan builds.
#if defined(__SANITIZE_THREAD__)

#include <pthread.h>
#include <threads.h>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <utility>

namespace {

int c11_status(int error) {
    return error == 0 ? thrd_success : error == ETIMEDOUT ? thrd_timedout : thrd_error;
}

// In glibc, each C11 type has the layout of its pthread counterpart.
pthread_mutex_t* as_pthread(mtx_t* mutex) {
    return reinterpret_cast<pthread_mutex_t*>(mutex);
}
pthread_cond_t* as_pthread(cnd_t* condition) {
    return reinterpret_cast<pthread_cond_t*>(condition);
}

}  // namespace

int thrd_create(thrd_t* thread, thrd_start_t body, void* argument) {
    using Start = std::pair<thrd_start_t, void*>;
    const auto run = [](void* raw) {
        const std::unique_ptr<Start> start(static_cast<Start*>(raw));
        return reinterpret_cast<void*>(std::intptr_t{start->first(start->second)});
    };
    auto* start = new Start(body, argument);
    const int error = pthread_create(thread, nullptr, run, start);
    if (error != 0) delete start;
    return c11_status(error);
}

int thrd_join(thrd_t thread, int* result) {
    void* value = nullptr;
    const int error = pthread_join(thread, &value);
    if (result) *result = static_cast<int>(reinterpret_cast<std::intptr_t>(value));
    return c11_status(error);
}

int mtx_lock(mtx_t* mutex) {
    return c11_status(pthread_mutex_lock(as_pthread(mutex)));
}

int mtx_unlock(mtx_t* mutex) {
    return c11_status(pthread_mutex_unlock(as_pthread(mutex)));
}

void mtx_destroy(mtx_t* mutex) {
    pthread_mutex_destroy(as_pthread(mutex));
}

int cnd_wait(cnd_t* condition, mtx_t* mutex) {
    return c11_status(pthread_cond_wait(as_pthread(condition), as_pthread(mutex)));
}

int cnd_timedwait(cnd_t* condition, mtx_t* mutex, const timespec* until) {
    return c11_status(pthread_cond_timedwait(as_pthread(condition), as_pthread(mutex), until));
}

#endif
