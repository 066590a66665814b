#pragma once

#include <optional>

#include "parser/ast/publication.h"

namespace aerolith::ast {

/// CREATE CHANGEFEED
struct CreateChangefeedStatement : StatementOf<StatementKind::kCreateChangefeed> {
    std::string_view name;  ///< Empty if the statement has no name.
    List<PublicationTable> tables;
    std::optional<std::string_view> sink;  ///< The URI after INTO.
    List<Option> options;
};

}  // namespace aerolith::ast
