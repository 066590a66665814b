#include "server/report.h"

#include <cstdio>

namespace aerolith {

void report_failure(const Error& error) {
    const Diagnostic& diagnostic = error.diagnostic();
    // fmt::print() would throw if the terminal or pipe has been closed.
    std::fprintf(stderr, "aerolith: %s\n", diagnostic.message.c_str());
    if (!diagnostic.detail.empty()) std::fprintf(stderr, "  %s\n", diagnostic.detail.c_str());
    if (!diagnostic.context.empty()) std::fprintf(stderr, "  %s\n", diagnostic.context.c_str());
    if (!diagnostic.hint.empty()) std::fprintf(stderr, "  Hint: %s\n", diagnostic.hint.c_str());
}

int report_outcome(const Status& outcome) {
    if (outcome.ok()) return 0;
    report_failure(outcome.error());
    return 1;
}

}  // namespace aerolith
