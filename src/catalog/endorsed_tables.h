#pragma once

#include "catalog/descriptors.h"
#include "types/boolean/boolean.h"

namespace aerolith {

/// The table option of docs/operations/endorsed-tables.md.
inline constexpr std::string_view kEndorsedOption = "endorsed";

/// Returns whether the table has that option. The options of a foreign table belong to its wrapper.
inline bool is_endorsed(const RelationDescriptor& table) {
    return !table.options.empty() && !table.server &&
           parse_boolean_word(table.option(kEndorsedOption)).value_or(false);
}

}  // namespace aerolith
