#pragma once

#include <tuple>
#include <type_traits>

#include "session/backend/backend.h"

namespace aerolith {

/// Returns the part of a session that has the type T: a base class of Backend, one of Backend::components(), or the
/// SessionHooks of a feature.
template <class T>
T& component_of(Backend& session) {
    if constexpr (std::is_base_of_v<T, Backend>)
        return session;
    else if constexpr (std::is_base_of_v<SessionHooks, T>)
        return session.features().get<T>();
    else
        return std::get<T&>(session.components());
}

/// Returns the first of the values that has the type T, or else component_of<T>().
template <class T>
T& argument_of(Backend& session) {
    return component_of<T>(session);
}
template <class T, class First, class... Rest>
auto& argument_of(Backend& session, First& first, Rest&... rest) {
    if constexpr (std::is_same_v<T, std::remove_const_t<First>>)
        return first;
    else
        return argument_of<T>(session, rest...);
}

/// Calls `function`, and chooses each argument by its type from `given` and the components of the session.
template <class Return, class... Parameters, class... Given>
Return call_with_components(Return (*function)(Parameters...), Backend& session, Given&... given) {
    return function(argument_of<std::remove_cvref_t<Parameters>>(session, given...)...);
}

/// Converts `function` to a callback whose first parameter is the session. The function declares only the components
/// and callback parameters that it uses, in any order:
///
///     Result<std::string> execute_close(const ast::Statement& statement, Portals& portals);
///     SessionStatementHandler handler = with_components<execute_close>;
template <auto function, class Return, class... Given>
Return with_components(Backend& session, Given... given) {
    return call_with_components(function, session, given...);
}

}  // namespace aerolith
