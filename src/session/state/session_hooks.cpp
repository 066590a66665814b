#include "session/state/session_hooks.h"

namespace aerolith {

Result<std::string> SessionFeatures::wrap(decltype(&SessionHooks::around_ddl) hook,
                                          const ast::Statement& statement, std::string_view text,
                                          const SessionHooks::Next& run, std::size_t first) {
    if (first == all_.size()) return run();
    const auto rest = [&] { return wrap(hook, statement, text, run, first + 1); };
    return (*all_[first].*hook)(statement, text, std::ref(rest));
}

bool SessionFeatures::has_state() const {
    return std::ranges::any_of(all_, [](const auto& each) { return each->has_state(); });
}

}  // namespace aerolith
