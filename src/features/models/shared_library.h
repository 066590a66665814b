#pragma once

#include <dlfcn.h>

#include "common/result.h"
#include "common/share_budget.h"
#include "common/statement_boundary.h"
#include "common/unmetered.h"

namespace aerolith::ml {

/// A library that is loaded when it is first needed, and stays loaded. A failure is not remembered, so the library can be
/// installed while the server runs.
class SharedLibrary {
  public:
    /// `package` is the Debian package of `file`.
    SharedLibrary(const char* file, std::string_view package) : file_(file), package_(package) {
        const Unmetered unmetered;  // a cancellation must not interrupt its initializers
        handle_ = dlopen(file, RTLD_NOW | RTLD_LOCAL);
        if (!handle_) note_failure();
    }

    /// Returns a function, or null if it or the library is missing.
    template <class Function>
    Function* find(const char* name) {
        void* address = handle_ ? dlsym(handle_, name) : nullptr;
        if (handle_ && !address) note_failure();
        return reinterpret_cast<Function*>(address);
    }
    /// Fails with 58P01 unless the library and all functions that were requested so far exist.
    Status status() const {
        if (failure_.empty()) return {};
        return error(SqlState::kUndefinedFile,
                     "could not load library \"{}\" to train the model: {}", file_, failure_)
            .hint(fmt::format("Install the package {} on every node.", package_));
    }

  private:
    void note_failure() {
        // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc keeps the message per thread
        const char* message = dlerror();
        failure_ = message ? message : "unknown error";
    }

    const std::string_view file_, package_;
    void* handle_ = nullptr;
    std::string failure_;
};

/// Returns `call()`, which calls a library that allocates about `bytes`. Neither library survives an exception from
/// operator new: LIBLINEAR would leak, and XGBoost's OpenMP regions would end the process. The call therefore cannot be
/// interrupted, and fails with 53200 beforehand if the statement cannot have the memory.
template <class Call>
auto call_library(double bytes, Call call) -> Result<decltype(call())> {
    const auto wanted = static_cast<std::int64_t>(bytes);
    if (const StatementUse* use = StatementMeter::running_use();
        use && !share_budget::is_granted(*use, wanted))
        TRY(share_budget::request(*use, wanted));
    return vital(call);
}

/// Declares a member that points to the function `name` of the SharedLibrary in the member `library`.
#define AEROLITH_LIBRARY_FUNCTION(name) \
    decltype(::name)* const name = library.find<decltype(::name)>(#name)

}  // namespace aerolith::ml
