#pragma once

#include <cstdlib>
#include <optional>

#include "types/text/utf8.h"
#include "types/type_info.h"

namespace aerolith::testing {

inline void require(bool holds) {
    if (!holds) std::abort();
}

/// Parses a value from a client's text or binary input, and checks that its output parses to the same value.
inline std::optional<std::string> read_and_send(const TypeInfo& type, std::string_view input,
                                                bool is_binary) {
    if (!is_binary && !check_utf8(input).ok()) return std::nullopt;
    std::string value, sent, again;
    if (!(is_binary ? type.receive(input, -1, value) : type.parse(input, -1, {}, value)).ok())
        return std::nullopt;
    type.send(Datum::of<std::string_view>(value), sent);
    const Result<Datum> received = type.receive(sent, -1, again);
    // Printing adds parentheses.
    if (!received.ok() && received.error().state() == SqlState::kStatementTooComplex) return value;
    require(received.ok());
    if (type.compare) require(value == again);
    return value;
}

}  // namespace aerolith::testing
