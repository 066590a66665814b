#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Garbage-collects the keys with these prefixes, or the whole store if `prefixes` is empty. With `is_full`, compacts
/// all of them, and not only the ranges with much garbage.
Status vacuum_prefixes(std::span<const std::string> prefixes, bool is_full,
                       StatementContext& context);

}  // namespace aerolith
