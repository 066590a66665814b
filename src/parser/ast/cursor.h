#pragma once

#include "parser/ast/select.h"

namespace aerolith::ast {

struct DeclareCursorStatement : StatementOf<StatementKind::kDeclareCursor> {
    std::string_view name;
    bool binary = false;
    bool scroll = false;
    bool no_scroll = false;
    bool hold = false;
    const SelectStatement* query = nullptr;
};

enum class FetchDirection : std::uint8_t { kForward, kBackward, kAbsolute, kRelative };

/// FETCH and MOVE. The parser normalizes NEXT to FORWARD 1, PRIOR to BACKWARD 1, FIRST to ABSOLUTE 1 and LAST to
/// ABSOLUTE -1.
struct FetchStatement : StatementOf<StatementKind::kFetch> {
    static constexpr std::int64_t kAll = INT64_MAX;
    FetchDirection direction = FetchDirection::kForward;
    std::int64_t count = 1;
    std::string_view cursor;
    bool is_move = false;
};

struct ClosePortalStatement : StatementOf<StatementKind::kClosePortal> {
    std::string_view name;  ///< Empty for CLOSE ALL.
};

}  // namespace aerolith::ast
