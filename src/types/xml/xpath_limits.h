#pragma once

#include <libxml/xpath.h>

#include <string_view>

#include "common/result.h"

// XPathWatch ends an evaluation only between two operations of libxml2. These limits bound the operations that take
// quadratic time.
namespace aerolith {

/// The most nodes that an evaluation may visit if it may merge or compare two large node sets.
inline constexpr unsigned long kMaxPairedNodes = 100'000;

/// Returns the number of a document's nodes. Fails with 54000 if libxml2 would take too long to sort them.
Result<std::size_t> count_sortable_nodes(const xmlDoc& document);

/// Returns whether kMaxPairedNodes applies to an expression on a document with this many nodes.
bool may_pair_large_node_sets(std::string_view expression, std::size_t nodes);

/// Makes the string functions that take quadratic time fail with XPATH_OP_LIMIT_EXCEEDED for long arguments, and
/// those that copy strings if the evaluation already holds too many bytes.
void limit_string_functions(xmlXPathContext& context);

/// Returns the 54000 error for XPATH_OP_LIMIT_EXCEEDED.
Error xpath_too_complex();

}  // namespace aerolith
